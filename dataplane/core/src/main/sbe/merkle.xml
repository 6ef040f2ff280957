<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Proofs have no message header.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.merkle"
                   id="4"
                   version="1"
                   semanticVersion="1"
                   description="proofs of Merkle trees"
                   byteOrder="littleEndian">
  <xi:include href="common-types.xml"/>

  <sbe:message name="MerkleProof" id="1" description="without message header; the path follows, 32 bytes per hash. Position and size determine the number of hashes">
    <field name="position" id="1" type="uint64" description="inclusion: index of the entry; consistency: old size"/>
    <field name="size" id="2" type="uint64" description="entries of the tree"/>
  </sbe:message>
</sbe:messageSchema>
