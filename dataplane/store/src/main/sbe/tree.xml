<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Nodes have no message header.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.tree"
                   id="3"
                   version="1"
                   semanticVersion="1"
                   description="nodes of ordered maps"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <types>
    <enum name="ValueFormCode" encodingType="uint8" description="form of all values of a map">
      <validValue name="BYTES">0</validValue>
      <validValue name="TYPED">1</validValue>
    </enum>
    <enum name="TypedValueKind" encodingType="uint8" description="first byte of a typed value; the codes of references are those of directory entries">
      <validValue name="BYTES">0</validValue>
      <validValue name="FILE">1</validValue>
      <validValue name="DIRECTORY">2</validValue>
      <validValue name="ORDERED_MAP">4</validValue>
    </enum>
  </types>

  <sbe:message name="TreeNode" id="1" blockLength="24" description="the first 24 bytes of a map's node">
    <field name="magic" id="1" type="uint16" description="the bytes V T"/>
    <field name="nodeVersion" id="2" type="uint8" description="1"/>
    <field name="level" id="3" type="uint8" description="0 for leaves, at most 17"/>
    <field name="count" id="4" type="uint16" description="entries in this node"/>
    <field name="valueForm" id="5" type="ValueFormCode" description="the same in all nodes of a map"/>
    <field name="reserved" id="6" type="uint8" description="0"/>
    <field name="entryCount" id="7" type="uint64" description="entries of level 0, at and below this node"/>
    <field name="saltId" id="8" type="uint64" description="identifies the salt"/>
  </sbe:message>
  <sbe:message name="TypedReference" id="2" blockLength="41" description="a typed value that refers to a stored object">
    <field name="kind" id="1" type="TypedValueKind" description="BYTES: the rest of the value contains the bytes"/>
    <field name="length" id="2" type="uint64" description="bytes of the file, entries of the directory or map"/>
    <field name="root" id="3" type="Digest" description="digest"/>
  </sbe:message>
</sbe:messageSchema>
