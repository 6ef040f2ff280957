<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  A node is an ObjectNode, followed by as many references or entries as its count. Nodes have no message header.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.object"
                   id="2"
                   version="2"
                   semanticVersion="2"
                   description="nodes of files and directories"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <types>
    <enum name="EntryKind" encodingType="uint8" description="kind of a directory entry">
      <validValue name="FILE">1</validValue>
      <validValue name="DIRECTORY">2</validValue>
      <validValue name="SYMBOLIC_LINK">3</validValue>
      <validValue name="ORDERED_MAP">4</validValue>
    </enum>
  </types>

  <sbe:message name="ObjectNode" id="1" blockLength="16" description="start of a node of a file or directory">
    <field name="magic" id="1" type="Magic" description="the bytes V F (file) or V D (directory)"/>
    <field name="version" id="2" type="uint8" description="2 if the mode field of an entry in this node is above 0777, otherwise 1"/>
    <field name="level" id="3" type="uint8" description="0: the node contains the bytes or entries themselves"/>
    <field name="count" id="4" type="uint16" description="number of references or entries in this node"/>
    <field name="reserved" id="5" type="uint16" description="0"/>
    <field name="length" id="6" type="uint64" description="bytes of the file or entries of the directory, at and below this node"/>
  </sbe:message>
  <sbe:message name="ChildReference" id="2" blockLength="40" description="a reference in a node of level 1 or higher">
    <field name="digest" id="1" type="Digest" description="digest"/>
    <field name="end" id="2" type="uint64" description="total length of this child and the children before it"/>
  </sbe:message>
  <sbe:message name="DirectoryEntry" id="3" blockLength="24" description="the name follows, then the digest of the root or the text of the link">
    <field name="kind" id="1" type="EntryKind"/>
    <field name="nameLength" id="2" type="uint8" description="1..255"/>
    <field name="mode" id="3" type="uint16" description="bits 0..11: the mode, 0 for a link or a map; bit 15: attributes follow the entry"/>
    <field name="modifiedNanos" id="4" type="uint32"/>
    <field name="modifiedSeconds" id="5" type="int64"/>
    <field name="length" id="6" type="uint64" description="bytes of the file or of the link's text, or entries of the directory or map"/>
  </sbe:message>
</sbe:messageSchema>
