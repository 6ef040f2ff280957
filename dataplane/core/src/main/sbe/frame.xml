<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Envelope 32, receipt 128 and lattice frame 12,288 make 12,448 bytes. Sealed frames have no message header.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.frame"
                   id="1"
                   version="1"
                   semanticVersion="1"
                   description="sealed frames"
                   byteOrder="littleEndian">
  <xi:include href="common-types.xml"/>
  <xi:include href="receipt-types.xml"/>
  <types>
    <enum name="FrameKind" encodingType="uint8" description="content of a sealed frame">
      <validValue name="LATTICE_FRAME">1</validValue>
    </enum>
    <type name="ReservedBytes" primitiveType="uint8" length="16" description="reserved, zero"/>
    <composite name="Envelope" description="the 32 bytes before the receipt">
      <type name="version" primitiveType="uint8" description="1"/>
      <ref name="kind" type="FrameKind"/>
      <type name="flags" primitiveType="uint16" description="0"/>
      <type name="reserved1" primitiveType="uint32" description="reserved, 0"/>
      <type name="linkSequence" primitiveType="uint64" description="the sequence of the receipt on a link, otherwise 0"/>
      <ref name="reserved2" type="ReservedBytes"/>
    </composite>
    <type name="LatticeFrame" primitiveType="uint8" length="12288" description="48 pages of 256 bytes"/>
  </types>

  <sbe:message name="SealedFrame" id="1" blockLength="12448" description="one sealed frame, without message header">
    <field name="envelope" id="1" type="Envelope"/>
    <field name="receipt" id="2" type="Receipt"/>
    <field name="frame" id="3" type="LatticeFrame"/>
  </sbe:message>
</sbe:messageSchema>
