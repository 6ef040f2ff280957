<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages of io.venation.replica.internal.SetReconciler.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.reconciliation"
                   id="6"
                   version="1"
                   semanticVersion="1"
                   description="comparison of two sets of digests"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <types>
    <enum name="RangeMode" encodingType="uint8" description="how a message describes a range">
      <validValue name="SKIP">0</validValue>
      <validValue name="HASH">1</validValue>
      <validValue name="DIGESTS">2</validValue>
      <validValue name="EXTRA">3</validValue>
    </enum>
  </types>

  <sbe:message name="Reconcile" id="1" description="ranges of digests; each starts at the end of the previous one">
    <group name="ranges" id="1" dimensionType="groupSizeEncoding">
      <field name="mode" id="2" type="RangeMode"/>
      <data name="bound" id="3" type="varBytes" description="first digest after the range, without trailing zeroes; empty for the last range"/>
      <data name="content" id="4" type="varBytes" description="mode hash: 32 bytes; modes digests and extra: n × 32 bytes, ascending"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
