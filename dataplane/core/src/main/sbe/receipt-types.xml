<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- The receipt, which sealed frames and the journal of a store contain. -->
<types>
    <composite name="Receipt" description="the 128 bytes that sealing computes (lattice model §6)">
      <ref name="magic" type="Magic"/>
      <type name="version" primitiveType="uint8" description="1"/>
      <type name="suite" primitiveType="uint8" description="low nibble R96 rule, high nibble address hash"/>
      <type name="flags" primitiveType="uint8" description="bit 0 = phi"/>
      <type name="budget" primitiveType="uint8" description="0..47"/>
      <type name="phase" primitiveType="uint16" description="sequence mod 768"/>
      <type name="cycle" primitiveType="uint32" description="sequence / 768"/>
      <type name="fairnessSpread" primitiveType="uint16" description="0 for the canonical schedule"/>
      <type name="longestWait" primitiveType="uint16" description="768 for the canonical schedule"/>
      <type name="payloadLength" primitiveType="uint64" description="bytes that carry data, 0..12288"/>
      <type name="sequence" primitiveType="uint64" description="number of the frame in its transfer or stream, from 0"/>
      <ref name="r96Digest" type="Digest"/>
      <ref name="digest" type="Digest"/>
      <ref name="witnessHead" type="Digest"/>
    </composite>
</types>
