package payout_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/client/payout"
	"github.com/smeshery/smeshery/pkg/address"
)

var withAddresses = strings.NewReplacer(
	"$A", address.Text(hrp, customer(1)), "$B", address.Text(hrp, customer(2)), "$M", address.Text("sm", customer(1)),
).Replace

func readCSV(text string) ([]payout.Row, error) {
	return payout.ReadCSV(strings.NewReader(withAddresses(text)), hrp)
}

var sameRows = []string{
	"address,amount_smh\n$A,1234.5\n$B,0.125\n",
	"\ufeffAddress;Amount (SMH)\r\n$A;1234,5\r\n$B;0,125",
	"sep=;\nPayout \"January\", final;;\n;;\nname;to;amount_smh;\nAda;$A;1.234,50;\n;;;\n\nBob;$B;0,125;\n",
	"recipient\tnote\tamount\r$A\t\t1 234.5 SMH\r$B\tx\t125000000smidge\r",
	"address, amount_smidge\n$A, \"1,234,500,000,000\"\n $B\u00a0,125000000\nTotal,1234625000000\n",
	"January\n$A,1234.5SMH\n$B,.125smh\n",
	"$A;1'234.5 SMH\n$B;0.125 SMH\n",
}

func TestReadCSV_AsSpreadsheetsSaveIt(t *testing.T) {
	for _, text := range sameRows {
		rows, err := readCSV(text)
		require.NoError(t, err, text)
		require.Len(t, rows, 2, text)
		require.Equal(t, payout.Row{Number: rows[0].Number, To: customer(1), Amount: 1234_500_000_000}, rows[0], text)
		require.Equal(t, payout.Row{Number: rows[1].Number, To: customer(2), Amount: 125_000_000}, rows[1], text)
	}
}

func TestReadCSV_TakesADecimalMarkFromTheFile(t *testing.T) {
	for _, text := range []string{
		"address,amount_smh\n$A,1.234\n", "address;amount_smh\n$A;1,234\n$B;0,5\n", "to;amount_smh\n$A;1.234\n$B;0.5\n",
	} {
		rows, err := readCSV(text)
		require.NoError(t, err, text)
		require.EqualValues(t, 1_234_000_000, rows[0].Amount, text)
	}
}

func TestReadCSV_IgnoresNumbersInTheNextColumn(t *testing.T) {
	rows, err := readCSV("to,amount_smh,invoice\n$A,1,5\n$B,1,")
	require.NoError(t, err)
	require.Equal(t, []uint64{1e9, 1e9}, []uint64{rows[0].Amount, rows[1].Amount})
}

func TestReadCSV_SmidgeHasNoFractions(t *testing.T) {
	rows, err := readCSV("to;amount_smidge\n$A;1,500\n$B;1.500")
	require.NoError(t, err)
	require.Equal(t, []uint64{1500, 1500}, []uint64{rows[0].Amount, rows[1].Amount})
}

func TestReadCSV_RefusesWithTheRow(t *testing.T) {
	const comma, semicolon = "address,amount_smh\n", "address;amount_smh\n"
	for text, want := range map[string]string{
		semicolon + "$A;1\n\n$B;1,234":             "row 4: invalid amount: 1,234 is ambiguous; write 1,2340",
		semicolon + "$A;1.234":                     "row 2: invalid amount: 1.234 is ambiguous",
		semicolon + "$A;0,5\n$B;1.234":             "row 3: invalid amount: 1.234 is ambiguous",
		semicolon + "$A;0,5\n$B;":                  `row 3: invalid amount ""`,
		comma + "$A,0.5\n$B,\"1,234\"":             "row 3: invalid amount: 1,234 is ambiguous",
		comma + "$A,1,5":                           "row 2: 3 cells, expected 2",
		"to,amount_smh,note\n$A,1,5,":              "row 2: 1,5 could be one amount or two cells",
		"to,amount_smh,note\n$A,2\n$B,1,5":         "row 3: 1,5 could be one amount or two cells",
		comma + "$A,1.5E+03":                       "row 2: invalid amount",
		comma + "$A,-1":                            "row 2: invalid amount",
		comma + "$A,0.0000000001":                  "at most nine decimals",
		comma + "$A,5smidge":                       "in a column of smh",
		comma + "$A,1\n,1":                         `row 3: "" is not an address`,
		comma + "$A,1\n$B,1\nTotal,3":              "row 4: the total is 3 SMH, but the rows add up to 2 SMH",
		comma + "$A,x\n$B,y":                       "exponent\nrow 3: invalid amount",
		"to,amount_smidge\n$A,25.000":              "row 2: invalid amount: 25.000 is ambiguous",
		"to,amount,note\n$A,1SMH,\"a\n$B,1SMH,b\"": "row 2: a quote makes the following lines",
		comma + "$M,1":                             `row 2: address`,
		"address,amount\n$A,1":                     "row 2: invalid amount: 1 has no unit",
		"to,amount_smh,amount\n$A,1,2":             "row 1: several columns",
		"who,what\n$A,1SMH":                        "expected a header",
		"$A 1SMH\n$B,1SMH":                         "expected a header",
		"$A,1\"SMH\n$B,1SMH":                       "expected a header",
		"Ada,1SMH\n$B,1SMH":                        "expected a header",
		"":                                         "expected a header",
		comma + strings.Repeat("$A,1\n", 1e5+2):    "at most 100000 rows",
	} {
		_, err := readCSV(text)
		require.ErrorContains(t, err, want, "%.80s", text)
	}
}

func FuzzReadCSV(f *testing.F) {
	for _, text := range sameRows {
		f.Add(withAddresses(text))
	}
	f.Fuzz(func(t *testing.T, text string) {
		rows, err := payout.ReadCSV(strings.NewReader(text), hrp)
		if err != nil {
			return
		}
		for i, row := range rows {
			require.True(t, i == 0 || rows[i-1].Number < row.Number)
		}
	})
}
