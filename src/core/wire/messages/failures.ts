/** The messages by which a bolt asks another what fails there, since when, and how that has changed by the hour. */
import type { FleetKey } from "../../fleet-model/fleet-row.ts";
import { runLimits } from "../../fleet-model/run.ts";
import type { RunFailures, Series, SeriesStart } from "../../fleet-model/run-series.ts";
import { failureRowsMax, runHoursMax, type FailureQuery, type FailureRow, type RunHour } from "../../protocol/runs.ts";
import { codec, type Codec, type MessageCodec } from "../codec.ts";
import { between, count, countUpTo, flag, list, nullable, text, trueOrAbsent, uint32 } from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { envoyId, hostname } from "./parts.ts";
import type { Reply } from "./peer-parts.ts";

const resource = text(runLimits.idBytes);

const seriesStart: MessageCodec<SeriesStart, wire.SeriesStart> = codec(wire.SeriesStartSchema, {
  number: count,
  startedMs: count,
  policyVersion: count,
  isExact: flag,
});

const series: Codec<Series, wire.Series> = codec(wire.SeriesSchema, {
  since: seriesStart,
  resources: list(resource, runLimits.outcomes + 1),
});

export const runFailures: Codec<RunFailures, wire.RunFailures> = codec(wire.RunFailuresSchema, {
  number: count,
  startedMs: count,
  series: list(series, runLimits.outcomes + 1),
  isCut: trueOrAbsent,
});

const place: Codec<FleetKey, wire.FailuresAsk_Place> = codec(wire.FailuresAsk_PlaceSchema, {
  hostname,
  envoy: envoyId,
});

export const query: Codec<FailureQuery, wire.FailuresAsk> = codec(wire.FailuresAskSchema, {
  resource: nullable(resource),
  sinceMs: nullable(count),
  sinceVersion: nullable(count),
  after: nullable(place),
  limit: nullable(between(1, failureRowsMax)),
});

const row: Codec<FailureRow, wire.FailureRow> = codec(wire.FailureRowSchema, {
  resource,
  count: uint32,
  envoy: envoyId,
  hostname,
  number: count,
  startedMs: count,
  detail: text(runLimits.detailBytes),
  since: seriesStart,
});

export const reply: Codec<Reply<"failures">, wire.FailuresReply> = codec(wire.FailuresReplySchema, {
  rows: list(row, failureRowsMax),
  more: flag,
  failing: uint32,
  matching: uint32,
  isRead: flag,
});

const hour: Codec<RunHour, wire.RunHour> = codec(wire.RunHourSchema, {
  hour: uint32,
  envoys: uint32,
  failing: uint32,
  runs: uint32,
  failedRuns: uint32,
  newFailures: uint32,
});

/** The last moment that a date can have. */
const dateMsMax = 8_640_000_000_000_000;

export const hours: Codec<Reply<"run-hours">, wire.RunHours> = codec(wire.RunHoursSchema, {
  hours: list(hour, runHoursMax),
  countedSinceMs: nullable(countUpTo(dateMsMax)),
});
