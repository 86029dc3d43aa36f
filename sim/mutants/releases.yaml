# Breaks of compatibility. Each changes the writer and the reader alike, so only a run that mixes releases can find it.
releases:
  field-gets-another-number:
    bug: The receipt in a check-in gets another field number.
    about: releases
    in: src/core/wire/gen/agent_pb.ts
    replace: "export const CheckInSchema:"
    with: >-
      Object.assign(file_agent.messages.find(({ name }) => name === "CheckIn")?.field["receipt"] ?? {}, { number: 23 });
      export const CheckInSchema:
  stored-numbers-change-places:
    bug: In the stored health of an envoy, the number of its last run and its policy version change places.
    about: releases
    in: src/core/fleet-model/run-codec.ts
    replace: varint(health.lastNumber).varint(health.lastRunMs); return writer.varint(health.policyVersion)
    with: varint(health.policyVersion).varint(health.lastRunMs); return writer.varint(health.lastNumber)
    and:
      - in: src/core/fleet-model/run-codec.ts
        replace: "lastNumber: reader.varint(), lastRunMs: reader.varint(), policyVersion: reader.varint(),"
        with: "policyVersion: reader.varint(), lastRunMs: reader.varint(), lastNumber: reader.varint(),"
  field-is-added-in-place:
    bug: An assignment, which agents read by position, gets one more field.
    about: releases
    in: src/core/fleet-model/statement.ts
    replace: .text(assignment.tlsPin).finish();
    with: .text(assignment.tlsPin).varint(1).finish();
    and:
      - in: src/core/fleet-model/statement.ts
        replace: "addresses: readAddresses(reader), tlsPin: reader.text(statementLimits.pinBytes), })); } export function encodeReceipt"
        with: >-
          addresses: readAddresses(reader), tlsPin: reader.text(statementLimits.pinBytes),
          ...(reader.left() > 0 && reader.varint() > 0 && {}) })); } export function encodeReceipt
