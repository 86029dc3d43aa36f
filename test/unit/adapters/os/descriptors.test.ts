/** How many connections each port takes, by what the system lets the process open. */
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { connectionShares } from "../../../../src/adapters/os/descriptors.ts";
import { scriptArguments } from "../../../support/joined-code.ts";

const limits = (soft: string): string => `Limit                     Soft Limit           Hard Limit           Units
Max processes             95964                95964                processes
Max open files            ${soft}                 524288               files
`;

test("SV-18 T45 some descriptors are kept, and ports share the rest", () => {
  expect(connectionShares(limits("1024"))).toEqual({ grpc: 720, api: 240 });
  for (const soft of [128, 256, 4_096, 20_000, 524_288]) {
    const { grpc, api } = connectionShares(limits(String(soft)));
    expect(grpc + api).toBeLessThanOrEqual(soft - 64);
    expect(grpc).toBeLessThanOrEqual(40_000);
    expect(api).toBeLessThanOrEqual(2_000);
  }
});

test("SV-18 few descriptors leave a few connections; without a limit the ports have their own", () => {
  expect(connectionShares(limits("10"))).toEqual({ grpc: 6, api: 2 });
  expect(connectionShares(limits("unlimited"))).toEqual({ grpc: 40_000, api: 2_000 });
  expect(connectionShares("")).toEqual({ grpc: 40_000, api: 2_000 });
  expect(connectionShares().api).toBeGreaterThan(0);
});

test("SV-18 the limit is that of the process", () => {
  const module = new URL("../../../../src/adapters/os/descriptors.ts", import.meta.url).href;
  const script = `console.log((await import(${JSON.stringify(module)})).connectionShares().grpc + "")`;
  const node = [process.execPath, ...scriptArguments(script)];
  expect(execFileSync("sh", ["-c", 'ulimit -n 1024 && exec "$@"', "sh", ...node], { encoding: "utf8" })).toBe("720\n");
});
