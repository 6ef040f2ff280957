<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Types of all schemas. Integers are little-endian. Each format and each protocol has its own schema:

  id  schema              in
  1   frame               dataplane        sealed frames with their receipts
  2   object              dataplane        nodes of files and directories
  3   tree                dataplane        nodes of ordered maps
  4   merkle              dataplane        proofs of Merkle trees
  5   store               dataplane        files of a store
  6   reconciliation      dataplane        comparison of two sets of digests
  7   journal             dataplane        files of a journal
  8   overlay             dataplane        nodes that find each other and broadcast messages
  9   ledger              dataplane        a log and a map on which several nodes agree
  10  cam                 dataplane        frames on several nodes
  11  consensus           dataplane        agreement of nodes that do not trust each other
  16  session             transport-aeron  handshake and end of every session
  17  transfer            transport-aeron  files and objects, from a sender to a receiver
  18  peer                transport-aeron  requests to a served store
  19  link                transport-aeron  a journal, from its source to its sinks
  20  security            transport-aeron  TLS connection between two nodes
  21  node                transport-aeron  admission to a network, and control of a node
  22  cluster             transport-aeron  frames and receipts of the ledger

  Messages on networks and the state files of nodes start with a message header.
  To change a protocol, increase the version of its schema. The handshake refuses a peer with another one.
  To change a stored format, also keep a reader for the old one.
-->
<types>
    <composite name="messageHeader" description="SBE message header">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="number of entries in a group, and their length">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varBytes" description="a length and as many bytes">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <type name="Digest" primitiveType="uint8" length="32" description="a 256-bit hash"/>
    <type name="Magic" primitiveType="uint8" length="2" description="two letters"/>
</types>
