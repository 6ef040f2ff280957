<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages of io.venation.overlay, the durable state of its nodes, and the proofs that it makes.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.overlay"
                   id="8"
                   version="1"
                   semanticVersion="1"
                   description="nodes that find each other and broadcast messages"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <xi:include href="node-types.xml"/>
  <types>
    <composite name="varText" description="a length and as many characters">
      <type name="length" primitiveType="uint8"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
    </composite>
    <enum name="MemberState" encodingType="uint8" description="state of a node, as another one sees it">
      <validValue name="ALIVE">0</validValue>
      <validValue name="SUSPECTED">1</validValue>
      <validValue name="GONE">2</validValue>
      <validValue name="REMOVED">3</validValue>
    </enum>
    <composite name="MemberFields" description="a node, without its address and zone">
      <ref name="node" type="Words"/>
      <type name="incarnation" primitiveType="uint64"/>
      <ref name="signature" type="SignatureWords" description="zeroes if only the address is known"/>
      <ref name="state" type="MemberState"/>
    </composite>
  </types>

  <sbe:message name="Ping" id="1" description="asks whether a node answers">
    <field name="number" id="1" type="uint64"/>
    <field name="hash" id="2" type="uint64" description="of all members"/>
  </sbe:message>
  <sbe:message name="Pong" id="2" description="answers a Ping">
    <field name="number" id="1" type="uint64"/>
    <field name="hash" id="2" type="uint64" description="of all members"/>
  </sbe:message>
  <sbe:message name="PingFor" id="3" description="asks another node to ping one that does not answer">
    <field name="silent" id="1" type="Words"/>
  </sbe:message>
  <sbe:message name="Answers" id="4" description="tells that the silent node has answered">
    <field name="silent" id="1" type="Words"/>
  </sbe:message>
  <sbe:message name="News" id="5" description="describes nodes">
    <group name="members" id="1" dimensionType="groupSizeEncoding" description="up to 30">
      <field name="fields" id="2" type="MemberFields"/>
      <data name="address" id="3" type="varText" description="HOST:PORT"/>
      <data name="zone" id="4" type="varText" description="up to 64 characters"/>
    </group>
  </sbe:message>
  <sbe:message name="Compare" id="6" description="requests the members of the ranges whose hashes differ">
    <group name="hashes" id="1" dimensionType="groupSizeEncoding" description="64">
      <field name="hash" id="2" type="uint64"/>
    </group>
  </sbe:message>
  <sbe:message name="Body" id="7" description="a broadcast message, and the nodes to which the receiver passes it on">
    <field name="id" id="1" type="Words"/>
    <field name="signature" id="2" type="SignatureWords" description="of the origin"/>
    <field name="hop" id="3" type="uint8" description="0..3: the receiver serves the other pages of this hop and of later ones"/>
    <field name="last" id="4" type="Words" description="last node to serve in the own page"/>
    <group name="chain" id="5" dimensionType="groupSizeEncoding" description="up to 16 nodes that have passed on the message">
      <field name="signature" id="6" type="SignatureWords"/>
    </group>
    <data name="payload" id="7" type="varBytes" description="up to 12,288 bytes"/>
  </sbe:message>
  <sbe:message name="Got" id="8" description="confirms a Body">
    <field name="id" id="1" type="Words"/>
  </sbe:message>
  <sbe:message name="Delivered" id="9" description="signatures of nodes that have a message">
    <field name="id" id="1" type="Words"/>
    <group name="signatures" id="2" dimensionType="groupSizeEncoding" description="up to 100">
      <field name="signature" id="3" type="SignatureWords"/>
    </group>
  </sbe:message>
  <sbe:message name="Recent" id="10" description="lists the latest messages of a node">
    <group name="ids" id="1" dimensionType="groupSizeEncoding" description="up to 64">
      <field name="id" id="2" type="Words"/>
    </group>
  </sbe:message>
  <sbe:message name="Want" id="11" description="requests a listed message">
    <field name="id" id="1" type="Words"/>
  </sbe:message>
  <sbe:message name="State" id="12" description="durable state of a node">
    <field name="incarnation" id="1" type="uint64" description="the last used one"/>
    <group name="members" id="2" dimensionType="groupSizeEncoding" description="up to 1,000 removed nodes, and nodes to connect to">
      <field name="fields" id="3" type="MemberFields"/>
      <data name="address" id="4" type="varText" description="HOST:PORT"/>
      <data name="zone" id="5" type="varText" description="up to 64 characters"/>
    </group>
  </sbe:message>
  <sbe:message name="Certificate" id="13" description="file: proves that nodes have signed a statement. Without message header">
    <field name="magic" id="1" type="Magic" description="the letters PC"/>
    <field name="version" id="2" type="uint16" description="1"/>
    <field name="statement" id="3" type="SignedStatement"/>
    <group name="signatures" id="4" dimensionType="groupSizeEncoding" description="up to 100">
      <field name="signature" id="5" type="SignatureWords"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
