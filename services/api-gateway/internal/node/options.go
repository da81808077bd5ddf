package node

import (
	"reflect"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// OptionsToAPI converts the stored options of an identity for a client. hrp is the prefix of the network's addresses.
func OptionsToAPI(stored *contract.IdentityOptions, hrp string) *pb.IdentityOptions {
	options := new(pb.IdentityOptions)
	copyOptions(options, stored)
	if stored.Coinbase != nil {
		options.Coinbase = address.Text(hrp, *stored.Coinbase)
	}
	return options
}

// OptionsFromAPI converts the options of a request, which may be nil. The caller has parsed their coinbase.
func OptionsFromAPI(requested *pb.IdentityOptions, coinbase *wire.Address) contract.IdentityOptions {
	options := contract.IdentityOptions{Coinbase: coinbase}
	if requested != nil {
		copyOptions(&options, requested)
	}
	return options
}

// copyOptions copies each option between the messages of the API and of the bus, so that a new option needs no code
// here. It leaves out the coinbase, which is text in one message and bytes in the other.
func copyOptions(to, from any) {
	target := reflect.ValueOf(to).Elem()
	for field, value := range reflect.ValueOf(from).Elem().Fields() {
		if field.IsExported() && field.Name != "Coinbase" {
			target.FieldByName(field.Name).Set(value)
		}
	}
}
