<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The files of a store (docs/internals/formats/store.md) have no message headers.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   xmlns:xi="http://www.w3.org/2001/XInclude"
                   package="io.venation.internal.codec.store"
                   id="5"
                   version="1"
                   semanticVersion="1"
                   description="files of a store"
                   byteOrder="littleEndian">
  <xi:include href="../../../../core/src/main/sbe/common-types.xml"/>
  <xi:include href="../../../../core/src/main/sbe/receipt-types.xml"/>
  <types>
    <enum name="StoreFileKind" encodingType="uint8" description="kind of a file">
      <validValue name="SEGMENT">1</validValue>
      <validValue name="JOURNAL">2</validValue>
      <validValue name="INDEX">3</validValue>
      <validValue name="CONTROL">4</validValue>
      <validValue name="CHECKPOINT">5</validValue>
    </enum>
    <enum name="JournalRecordKind" encodingType="uint8" description="kind of a change">
      <validValue name="PUT">1</validValue>
      <validValue name="FREE">2</validValue>
      <validValue name="PIN">3</validValue>
      <validValue name="UNPIN">4</validValue>
      <validValue name="MARK">5</validValue>
      <validValue name="QUARANTINE">6</validValue>
      <validValue name="ROOTS_UNKNOWN">7</validValue>
      <validValue name="ROOTS_KNOWN">8</validValue>
    </enum>
    <type name="StoreMagic" primitiveType="uint8" length="8" description="the bytes VENSTORE"/>
    <type name="StoreId" primitiveType="uint8" length="16" description="random, one per store"/>
  </types>

  <sbe:message name="StoreFileHeader" id="1" blockLength="64" description="start of every file's first page">
    <field name="magic" id="1" type="StoreMagic"/>
    <field name="version" id="2" type="uint16" description="2"/>
    <field name="kind" id="3" type="StoreFileKind"/>
    <field name="suite" id="4" type="uint8" description="as in the receipt"/>
    <field name="checksum" id="5" type="uint32" description="CRC32C of the page with these four bytes zero"/>
    <field name="storeId" id="6" type="StoreId"/>
    <field name="number" id="7" type="uint64" description="number of a segment, generation of a journal or index, otherwise 0"/>
    <field name="parameter" id="8" type="uint64" description="slots of a segment, first sequence of a journal, places of an index, otherwise 0"/>
    <field name="segmentSlots" id="9" type="uint64" description="slots of each of the first 16 segments of the store"/>
    <field name="reserved" id="10" type="uint64" description="0"/>
  </sbe:message>
  <sbe:message name="StoreJournalRecord" id="2" blockLength="160" description="one change of the store">
    <field name="sequence" id="1" type="uint64" description="position in the journal"/>
    <field name="kind" id="2" type="JournalRecordKind"/>
    <field name="copyNumber" id="3" type="uint8" description="1 in the second of two equal records"/>
    <field name="reserved" id="4" type="uint16" description="0"/>
    <field name="checksum" id="5" type="uint32" description="CRC32C of the record with these four bytes zero"/>
    <field name="slot" id="6" type="uint64" description="put, free, quarantine: the frame's slot; mark: sequence before which all records are durable"/>
    <field name="value" id="7" type="uint64" description="mark: bytes put so far"/>
    <field name="receipt" id="8" type="Receipt" description="put: complete; pin, unpin, free, quarantine: only the digest"/>
  </sbe:message>
  <sbe:message name="StoreControl" id="3" blockLength="64" description="values that the writer shows to readers, second page of the control file">
    <field name="state" id="1" type="uint64" description="1 open, 0 closed"/>
    <field name="indexGeneration" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="position" id="4" type="uint64" description="next sequence"/>
    <field name="durablePosition" id="5" type="uint64" description="all records before it are on disk"/>
    <field name="journalGeneration" id="6" type="uint64"/>
    <field name="frameCount" id="7" type="uint64"/>
    <field name="reserved" id="8" type="uint64"/>
  </sbe:message>
  <sbe:message name="StoreReaderEntry" id="4" blockLength="8" description="a registered reader, from the third page of the control file">
    <field name="epoch" id="1" type="uint64" description="the writer does not reuse slots that are freed in this epoch or later; 0 if the entry is free"/>
  </sbe:message>
  <sbe:message name="StoreCheckpoint" id="5" blockLength="96" description="state at a proper close, second page of the checkpoint file; then roots with 40 bytes each, free slots with 8 bytes each, and the CRC32C (u32) of everything before it">
    <field name="sequence" id="1" type="uint64" description="end of the journal"/>
    <field name="journalGeneration" id="2" type="uint64"/>
    <field name="indexGeneration" id="3" type="uint64"/>
    <field name="indexChecksum" id="4" type="uint64" description="CRC32C of the index file"/>
    <field name="slotCount" id="5" type="uint64" description="number of slots that were ever used"/>
    <field name="frameCount" id="6" type="uint64"/>
    <field name="payloadBytes" id="7" type="uint64"/>
    <field name="bytesPut" id="8" type="uint64"/>
    <field name="quarantinedCount" id="9" type="uint64"/>
    <field name="rootsUnknown" id="10" type="uint64" description="1 if a damaged journal may have lost roots"/>
    <field name="rootCount" id="11" type="uint64"/>
    <field name="freeCount" id="12" type="uint64"/>
  </sbe:message>
</sbe:messageSchema>
