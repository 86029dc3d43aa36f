/**
 * Server reflection (grpc.reflection.v1, and v1alpha for older tools): names the services of this port and hands out
 * their descriptors, as grpcurl and its like ask for them. It reveals only the published .proto files, so it does not
 * authenticate callers.
 */
import { create, fromBinary, toBinary, type DescFile, type MessageInitShape } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import {
  status,
  type ServerDuplexStream,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { file_agent } from "../../src/core/wire/gen/agent_pb.ts";
import { file_parts } from "../../src/core/wire/gen/parts_pb.ts";
import { file_spanner } from "../../src/core/wire/gen/spanner_pb.ts";
import {
  ServerReflectionRequestSchema,
  ServerReflectionResponseSchema,
  type ServerReflectionRequest,
} from "./gen/reflection_pb.ts";

type Answer = NonNullable<MessageInitShape<typeof ServerReflectionResponseSchema>["messageResponse"]>;

const questionsMax = 256;
const files: readonly DescFile[] = [file_spanner, file_agent, file_parts];

const method = {
  requestStream: true,
  responseStream: true,
  requestSerialize: (bytes: Buffer): Buffer => bytes,
  requestDeserialize: (bytes: Buffer): ServerReflectionRequest => fromBinary(ServerReflectionRequestSchema, bytes),
  responseSerialize: (bytes: Buffer): Buffer => bytes,
  responseDeserialize: (bytes: Buffer): Buffer => bytes,
} as const;

export const reflectionDefinition: ServiceDefinition = {
  V1: { ...method, path: "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo" },
  V1alpha: { ...method, path: "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo" },
};

export const reflectionService: UntypedServiceImplementation = { V1: reflect, V1alpha: reflect };

function reflect(call: ServerDuplexStream<ServerReflectionRequest, Buffer>): void {
  let asked = 0;
  call.on("data", (request: ServerReflectionRequest) => {
    asked++;
    if (asked > questionsMax) call.end();
    else call.write(Buffer.from(answer(request)));
  });
  call.on("end", () => call.end());
}

export function answer(originalRequest: ServerReflectionRequest): Uint8Array {
  const response = { originalRequest, messageResponse: answerTo(originalRequest) };
  return toBinary(ServerReflectionResponseSchema, create(ServerReflectionResponseSchema, response));
}

function answerTo({ messageRequest: asked }: ServerReflectionRequest): Answer {
  switch (asked.case) {
    case "listServices":
      return { case: "listServicesResponse", value: { service: serviceNames().map((name) => ({ name })) } };
    case "fileByFilename":
      return fileAnswer(files.find(({ proto }) => proto.name === asked.value));
    case "fileContainingSymbol":
      return fileAnswer(files.find((file) => declares(file, asked.value)));
    case undefined:
      return errorAnswer(status.UNIMPLEMENTED, "this question is not answered here");
  }
}

function serviceNames(): string[] {
  return files.flatMap(({ proto }) => proto.service.map(({ name }) => `${proto.package}.${name}`));
}

/** Whether a full name is a service, a method of one, a message or an enum of the file. */
function declares({ proto }: DescFile, symbol: string): boolean {
  const inside = (name: string): string => `${proto.package}.${name}`;
  return (
    [...proto.messageType, ...proto.enumType].some(({ name }) => inside(name) === symbol) ||
    proto.service.some(
      ({ name, method: methods }) =>
        inside(name) === symbol || methods.some((one) => `${inside(name)}.${one.name}` === symbol),
    )
  );
}

function fileAnswer(file: DescFile | undefined): Answer {
  if (file === undefined) return errorAnswer(status.NOT_FOUND, "no such file or symbol");
  const fileDescriptorProto = [toBinary(FileDescriptorProtoSchema, file.proto)];
  return { case: "fileDescriptorResponse", value: { fileDescriptorProto } };
}

function errorAnswer(errorCode: number, errorMessage: string): Answer {
  return { case: "errorResponse", value: { errorCode, errorMessage } };
}
