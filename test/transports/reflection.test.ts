/** What tools that ask by reflection are told. */
import { fromBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { Client, credentials, status } from "@grpc/grpc-js";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { ServerReflectionRequestSchema } from "../../transports/grpc/gen/reflection_pb.ts";
import { answer as answerTo } from "../../transports/grpc/reflection.ts";
import { PeerEnd } from "../support/peer-ends.ts";

const serviceName = "vigo.spanner.v1.VigoSpanner";
const agentService = "vigo.agent.v1.VigoAgent";
const serviceNames = [serviceName, agentService];

function question(field: number, text: string): Uint8Array {
  return new BinaryWriter().tag(field, WireType.LengthDelimited).string(text).finish();
}

function answer(bytes: Uint8Array): Uint8Array {
  return answerTo(fromBinary(ServerReflectionRequestSchema, bytes));
}

/** The parts of a message by field number, without looking into them. */
function parts(bytes: Uint8Array): Map<number, Uint8Array> {
  const reader = new BinaryReader(bytes);
  const found = new Map<number, Uint8Array>();
  while (reader.pos < reader.len) {
    const [field, type] = reader.tag();
    if (type === WireType.LengthDelimited) found.set(field, reader.bytes());
    else reader.skip(type, field);
  }
  return found;
}

function at(bytes: Uint8Array, ...path: number[]): Uint8Array {
  return path.reduce((inner, field) => parts(inner).get(field) ?? new Uint8Array(0), bytes);
}

/** The names in an answer that lists services. */
function services(bytes: Uint8Array): string[] {
  const reader = new BinaryReader(parts(bytes).get(6) ?? new Uint8Array(0));
  const names: string[] = [];
  while (reader.pos < reader.len) {
    reader.tag();
    names.push(Buffer.from(parts(reader.bytes()).get(1) ?? []).toString());
  }
  return names;
}

test("the services of the port are named, and files come by name and by symbol", () => {
  expect(services(answer(question(7, "")))).toEqual(serviceNames);
  const asked = [
    question(3, "spanner.proto"),
    question(4, serviceName),
    question(4, `${serviceName}.Stream`),
    question(4, "vigo.spanner.v1.PeerMessage"),
  ];
  for (const bytes of asked) {
    const file = fromBinary(FileDescriptorProtoSchema, at(answer(bytes), 4, 1));
    expect(file.service.map(({ name }) => name)).toEqual(["VigoSpanner"]);
  }
  const agents = fromBinary(FileDescriptorProtoSchema, at(answer(question(4, agentService)), 4, 1));
  const methods = agents.service[0]?.method.map(({ name }) => name);
  expect(methods).toEqual(["Enrol", "CheckIn", "ReportRun", "DryRun", "Upgrade", "Stream", "GetFilePart", "Prove"]);
});

test("the file that both services import comes by its name, and by its messages and enums", () => {
  const symbols = ["Sealed", "UpgradeState"].map((name) => question(4, `vigo.spanner.v1.${name}`));
  for (const bytes of [question(3, "parts.proto"), ...symbols]) {
    expect(fromBinary(FileDescriptorProtoSchema, at(answer(bytes), 4, 1)).name).toBe("parts.proto");
  }
});

test("what is not there is said", () => {
  expect(Buffer.from(at(answer(question(4, "google.protobuf.Any")), 7, 2)).toString()).toBe("no such file or symbol");
  expect(parts(answer(question(6, "x"))).has(7)).toBe(true);
});

test("it is served on the peers' port, in both versions of the protocol, and unreadable bytes end only their call", async () => {
  const east = await PeerEnd.open();
  const secure = credentials.createSsl(Buffer.from(east.tls.caPem));
  const client = new Client(`localhost:${east.port}`, secure, { "grpc.enable_http_proxy": 0 });
  onTestFinished(() => client.close());
  const same = (bytes: Buffer): Buffer => bytes;
  for (const version of ["v1", "v1alpha"]) {
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
    const broken = client.makeBidiStreamRequest<Buffer, Buffer>(path, same, same);
    broken.write(Buffer.of(0x1a, 0x7f));
    expect(await once(broken, "error")).toMatchObject([{ code: status.INTERNAL }]);
    const stream = client.makeBidiStreamRequest<Buffer, Buffer>(path, same, same);
    stream.write(Buffer.from(question(7, "")));
    const [bytes] = (await once(stream, "data")) as [Buffer];
    stream.end();
    expect(services(bytes)).toEqual(serviceNames);
  }
});
