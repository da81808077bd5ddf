package nodeapi

// SelectorsText ends the help of a command whose argument IDENTITY can select several identities.
const SelectorsText = `

IDENTITY is a name, an id, a quoted pattern such as 'rack7-*', or tags such as customer=acme,rack=7.`
