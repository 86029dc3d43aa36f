/** The messages of dry runs as protobuf, and back with their bounds: between bolts, and between agent and bolt. */
import { create } from "@bufbuild/protobuf";
import { dryRunLimits, type DryRunCatalog, type DryRunQuestion, type DryRunReport } from "../fleet-model/dry-run.ts";
import { runLimits } from "../fleet-model/run.ts";
import { Malformed } from "../kernel/bytes.ts";
import { idBytes } from "../kernel/id.ts";
import { policyLimits } from "../policy/policy.ts";
import type { DryRunPage } from "../protocol/policy.ts";
import { unpackEnvoyId, unpackHostname } from "./envoys.ts";
import type * as agent from "./gen/agent_pb.ts";
import { DryRunCatalogSchema, DryRunQuestionSchema } from "./gen/agent_pb.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { DryRunPageSchema, DryRunReportSchema } from "./gen/spanner_pb.ts";
import { boundedText, listOf, oneOf, packSigning, unpackSigning } from "./parts.ts";

/** By their numbers on the wire. */
const results = ["changed", "failed", "skipped", "unknown"] as const;

export function packDryRunPage({
  job,
  envoy,
  hostname,
  level,
  length,
  from,
  bytes,
  signing,
}: DryRunPage): wire.DryRunPage {
  return create(DryRunPageSchema, {
    job,
    envoy: idBytes(envoy),
    hostname,
    level,
    length,
    from,
    page: bytes,
    ...packSigning(signing),
  });
}

export function unpackDryRunPage({
  job,
  envoy,
  hostname,
  level,
  length,
  from,
  page,
  signing,
}: wire.DryRunPage): DryRunPage {
  if (length > policyLimits.catalogBytes || from + page.length > length) throw new Malformed("a page out of bounds");
  return {
    job,
    envoy: unpackEnvoyId(envoy),
    hostname: unpackHostname(hostname),
    level,
    length,
    from,
    bytes: page,
    ...unpackSigning(signing),
  };
}

export function packDryRunReport({ counts, outcomes, error }: DryRunReport): wire.DryRunReport {
  return create(DryRunReportSchema, {
    ...counts,
    outcomes: outcomes.map(({ id, result, detail }) => ({ id, result: results.indexOf(result), detail })),
    ...(error === null ? {} : { error }),
  });
}

export function unpackDryRunReport(packed: wire.DryRunReport): DryRunReport {
  const { ok, changed, unknown, failed, skipped, outcomes, error } = packed;
  return {
    counts: { ok, changed, unknown, failed, skipped },
    outcomes: listOf(
      outcomes,
      ({ id, result, detail }) => ({ id: boundedText(id, runLimits.idBytes), result: oneOf(results, result), detail }),
      dryRunLimits.outcomes,
    ),
    error: error === undefined ? null : boundedText(error, runLimits.errorBytes),
  };
}

export function packDryRunQuestion(question: DryRunQuestion): agent.DryRunQuestion {
  if (question.type === "published") {
    const value = { hostname: question.hostname, ...(question.version === null ? {} : { version: question.version }) };
    return create(DryRunQuestionSchema, { question: { case: "published", value } });
  }
  const { job } = question;
  if (question.type === "job") return create(DryRunQuestionSchema, { question: { case: "job", value: job } });
  const value = { job, ...(question.report === null ? {} : { report: packDryRunReport(question.report) }) };
  return create(DryRunQuestionSchema, { question: { case: "result", value } });
}

export function unpackDryRunQuestion({ question }: agent.DryRunQuestion): DryRunQuestion {
  switch (question.case) {
    case "published": {
      const { hostname, version } = question.value;
      const wanted = version === undefined ? null : boundedText(version, dryRunLimits.versionBytes);
      return { type: "published", hostname: unpackHostname(hostname), version: wanted };
    }
    case "job":
      return { type: "job", job: question.value };
    case "result": {
      const { job, report } = question.value;
      return { type: "result", job, report: report === undefined ? null : unpackDryRunReport(report) };
    }
    case undefined:
      throw new Malformed("a question of an unknown kind");
  }
}

export function packDryRunCatalog({ hostname, version, isLive, catalog, signing }: DryRunCatalog): agent.DryRunCatalog {
  const given = catalog === null ? {} : { catalog };
  return create(DryRunCatalogSchema, { hostname, version: BigInt(version), isLive, ...given, ...packSigning(signing) });
}

export function unpackDryRunCatalog({
  hostname,
  version,
  isLive,
  catalog,
  signing,
}: agent.DryRunCatalog): DryRunCatalog {
  return {
    hostname: unpackHostname(hostname),
    version: Number(version),
    isLive,
    catalog: catalog ?? null,
    ...unpackSigning(signing),
  };
}
