/** The Prometheus series of the links to other bolts. An unknown round trip has no series, so it never reads as 0. */
import { Counter, Gauge, type Registry } from "@prometheus-io/client";
import type { BoltJson } from "../../adapters/status/status-json.ts";

export function addLinkMetrics(registers: Registry[], read: () => readonly BoltJson[]): void {
  new Gauge({
    name: "vigo_links_up",
    help: "Open streams to other bolts.",
    registers,
    collect() {
      this.set(read().filter(({ linkUp }) => linkUp === true).length);
    },
  });
  new Gauge({
    name: "vigo_link_round_trip_seconds",
    help: "The round trip to each linked bolt, with the waits in the line's queue.",
    labelNames: ["bolt"],
    registers,
    collect() {
      this.reset();
      for (const { name, roundTripMs = null } of read())
        if (roundTripMs !== null) this.set({ bolt: name }, roundTripMs / 1_000);
    },
  });
  new Counter({
    name: "vigo_link_breaks_total",
    help: "Ends of the link to each bolt, by reason: silent (nothing came), closed (by that bolt or the network).",
    labelNames: ["bolt", "reason"],
    registers,
    collect() {
      this.reset();
      for (const { name, linkBreaks = {} } of read())
        for (const [reason, count] of Object.entries<number>(linkBreaks)) this.inc({ bolt: name, reason }, count);
    },
  });
}
