package sany

import (
	"encoding/xml"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAStringKeepsItsControlCharacters(t *testing.T) {
	t.Parallel()
	tree, err := Read([]byte(`<modules><context><entry><UID>1</UID><StringNode>` +
		`<StringValue>a&#12;&#27;&#13;&#32;&amp;#12;</StringValue>` +
		`</StringNode></entry></context></modules>`))
	require.NoError(t, err)
	assert.Equal(t, "a\f\x1b\r &#12;", tree.Entry("1").Find("StringValue").Text)
}

// element is a node as encoding/xml reads it.
type element struct {
	XMLName  xml.Name
	Text     string    `xml:",chardata"`
	Children []element `xml:",any"`
}

func elementOf(n *Node) element {
	e := element{XMLName: xml.Name{Local: n.Tag()}, Text: n.Text}
	for _, child := range n.Children {
		e.Children = append(e.Children, elementOf(child))
	}
	return e
}

// entry has the form of most of SANY's output.
const entry = `<entry><UID>7</UID><OpApplNode><location><column><begin>3</begin><end>9</end>` +
	`</column><line><begin>12</begin><end>12</end></line><filename>M</filename></location>` +
	`<level>1</level><operator><BuiltInKindRef><UID>4</UID></BuiltInKindRef></operator>` +
	`<operands/></OpApplNode></entry>`

func TestScanAgreesWithTheStandardDecoder(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		`<?xml version="1.0" encoding="UTF-8" standalone="no"?><m>` + entry + `</m>`,
		"<m>" + strings.Repeat(entry, batchSize+1) + "</m>",
		"<?xml version=\"1.0\"?>\r\n<m a=\"1\">\r\n  <s> x </s>\r\n  <e b=\"2\" /><e/>\r\n</m>\r\n",
		`<m><s>&lt;&lt;&quot;é&apos;&gt;&gt; &amp;lt; &#128512;&#x41;</s></m>`,
		`<m><!-- <a> --><c><![CDATA[\* x > <y> & z]]>!</c></m>`,
	} {
		var want element
		require.NoError(t, xml.Unmarshal([]byte(text), &want))
		got, err := scan(text)
		require.NoError(t, err)
		assert.Equal(t, want, elementOf(got))
	}
}

func TestDamagedXMLIsAnError(t *testing.T) {
	t.Parallel()
	damaged := []string{"</m>", "<m></n>", "<m>&what;</m>", "<m><![CDATA[</m>", "<m><!--</m>"}
	for length := range len(entry) {
		damaged = append(damaged, entry[:length])
	}
	for _, text := range damaged {
		_, err := Read([]byte(text))
		assert.Error(t, err, text)
	}
}

// The standard decoder only splits the text into tokens here, and builds no tree.
func BenchmarkScan(b *testing.B) {
	text := "<m>" + strings.Repeat(entry, 10_000) + "</m>"
	b.Run("scan", func(b *testing.B) {
		for b.Loop() {
			_, err := scan(text)
			require.NoError(b, err)
		}
	})
	b.Run("RawToken", func(b *testing.B) {
		for b.Loop() {
			decoder := xml.NewDecoder(strings.NewReader(text))
			for err := error(nil); err == nil; {
				_, err = decoder.RawToken()
			}
		}
	})
}
