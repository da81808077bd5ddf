mode: split
operator: {enabled: true}
services: {activation: {accessMode: ReadWriteMany}}
