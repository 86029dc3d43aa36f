/**
 * Structured logs through pino, one logger for each module: JSON lines, or short lines for people. All values go
 * through log-text.ts first (T43), so no hostname can forge a line and no secret reaches a file.
 */
import { pino, stdTimeFunctions, type DestinationStream } from "pino";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { sanitizeFields } from "./log-text.ts";

export const logLevels = ["trace", "debug", "info", "warn", "error", "fatal"] as const;
export type LogLevel = (typeof logLevels)[number];
export type LogFormat = "pretty" | "json";

/** Writes one line: a sentence and its fields. An error goes under `err`. */
export type LogLine = (text: string, fields?: object) => void;

/** The logger of one module: `log.warn("the clock jumped", { byMs })`. */
export type Log = Readonly<Record<LogLevel, LogLine>>;

/** Makes a logger for each module; the level may change while running (SIGHUP). */
export interface Loggers {
  of(module: string): Log;
  setLevel(level: LogLevel): void;
}

/** `destination`: gets each line with its newline; stderr by default. */
export interface LogOptions {
  readonly level: LogLevel;
  readonly format: LogFormat;
  readonly destination?: DestinationStream;
}

/** Reserved names of a line; a field with such a name gets an underscore, or JSON would have the name twice. */
const ownNames: ReadonlySet<string> = new Set(["level", "time", "module", "msg"]);

/** Makes the loggers of a process. */
export function createLoggers(options: LogOptions): Loggers {
  const destination = options.destination ?? { write: (line: string) => void process.stderr.write(line) };
  const root = pino(
    {
      level: options.level,
      base: null,
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { err: (fields: unknown) => fields }, // pino's own would undo the sanitizing
    },
    options.format === "json" ? destination : prettyStream(destination),
  );
  const lineOf = (module: string, level: LogLevel): LogLine => {
    return (text, fields = {}) => {
      if (!root.isLevelEnabled(level)) return;
      root[level]({ module, ...fieldsBesideOwn(fields) }, "%s", sanitizeForTerminal(text));
    };
  };
  return {
    of(module) {
      const name = sanitizeForTerminal(module);
      return {
        trace: lineOf(name, "trace"),
        debug: lineOf(name, "debug"),
        info: lineOf(name, "info"),
        warn: lineOf(name, "warn"),
        error: lineOf(name, "error"),
        fatal: lineOf(name, "fatal"),
      };
    },
    setLevel(level) {
      root.level = level;
    },
  };
}

/** Turns pino's JSON lines into "2026-03-01T12:34:56.789Z warn  gossip     text key=value". */
export function prettyStream(destination: DestinationStream): DestinationStream {
  return { write: (line) => void destination.write(prettyLine(line)) };
}

function fieldsBesideOwn(fields: object): Record<string, unknown> {
  const entries = Object.entries(sanitizeFields(fields));
  return Object.fromEntries(entries.map(([name, value]) => [ownNames.has(name) ? `${name}_` : name, value]));
}

function prettyLine(line: string): string {
  const { level, time, module, msg, ...fields } = JSON.parse(line) as Record<string, unknown>;
  const shown = Object.entries(fields).map(([name, value]) => `${name}=${fieldText(value)}`);
  const head = `${String(time)} ${String(level).padEnd(5)} ${String(module).padEnd(10)}`;
  return `${[head, String(msg), ...shown].join(" ")}\n`;
}

function fieldText(value: unknown): string {
  return typeof value === "string" && /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value);
}
