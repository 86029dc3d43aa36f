/** The Prometheus gauges of what has to be done from time to time: backups, and new tokens for those that end. */
import { Gauge, type Registry } from "@prometheus-io/client";
import type { CheckInputs } from "../../adapters/checks/checks.ts";
import { shortId } from "../../adapters/wording/amount-text.ts";

export function addUpkeepGauges(registers: Registry[], read: () => CheckInputs): void {
  new Gauge({
    name: "vigo_backup_last_success_seconds",
    help: "When the last good backup of this server was made, in Unix time; 0 if none is known.",
    registers,
    collect() {
      this.set((read().backups?.goodMs ?? 0) / 1_000);
    },
  });
  new Gauge({
    name: "vigo_backup_failed",
    help: "1 if the last backup of this server failed.",
    registers,
    collect() {
      this.set(Number((read().backups?.failed ?? null) !== null));
    },
  });
  new Gauge({
    name: "vigo_token_expires_seconds",
    help: "When a valid token of this server ends, in Unix time, by kind: access, enrollment (only lasting ones).",
    labelNames: ["kind", "name"],
    registers,
    collect() {
      const { accessTokens = [], enrollmentTokens = [], time } = read();
      this.reset();
      for (const { name, expiresMs } of accessTokens)
        if (expiresMs > (time?.nowMs ?? 0)) this.set({ kind: "access", name }, expiresMs / 1_000);
      for (const { id, expiresMs } of enrollmentTokens)
        this.set({ kind: "enrollment", name: shortId(id) }, expiresMs / 1_000);
    },
  });
}
