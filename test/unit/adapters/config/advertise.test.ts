/** Addresses that differ from outside. */
import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { readServerConfig } from "../../../../src/adapters/config/server-config.ts";
import { addressesOf, webUrlOf } from "../../../../src/programs/server/bolt-config.ts";
import { openConfiguredTls } from "../../../../src/programs/server/server-context.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const ports = { grpc: 1530, api: 8443, web: 443 };
const read = (keys: string): ReturnType<typeof readServerConfig> =>
  readServerConfig(`server: {data_dir: ., ${keys}}`, null, { hostname: "in.example.com", folder: tempFolder() });

test.for([
  [
    'grpc: ":2530", api: Gate.example.com:9443',
    "in.example.com:2530 https://gate.example.com:9443 https://gate.example.com:9443",
  ],
  ['grpc: "[2001:db8::1]:1", web: 203.0.113.7', "[2001:db8::1]:1 https://in.example.com:8443 https://203.0.113.7:8443"],
])("others are told what is advertised, and the certificate has its names: %s", async ([keys, told]) => {
  const result = read(`advertise: {${keys}}`);
  if (!result.ok) throw new Error(result.problems[0]?.message);
  const { grpc, api } = addressesOf(result.config, ports);
  const web = webUrlOf(result.config, ports);
  expect([...grpc, ...api, web].join(" ")).toBe(told);
  const { certPem } = await openConfiguredTls(result.config);
  expect(new X509Certificate(certPem).subjectAltName).toContain(new URL(web).hostname);
});

test.for([
  ['advertise: {api: "https://a.example.com"}', "without https://"],
  ['advertise: {api: "0.0.0.0:1"}', "nobody can connect"],
  ['advertise: {api: ":0"}', "1 to 65535"],
  ['advertise: {api: "2530"}', "colon"],
  ['advertise: {api: "10.0.0.256:1"}', "no IPv4"],
  ['advertise: {api: "a:1:2"}', "HOST:PORT"],
  ["hostname: 10.0.0.1:2530", "server.advertise"],
] as const)("%s is refused with the cause", ([keys, cause]) => {
  const result = read(keys);
  expect(result.ok ? "" : result.problems[0]?.message).toContain(cause);
});
