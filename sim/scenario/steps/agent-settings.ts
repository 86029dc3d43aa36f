/** The settings with which `vigo enroll` and `vigo rename` start a simulated agent. */
import type { EnrollmentSettings } from "../../../src/core/agent/machine.ts";
import type { BoltEndpoint, SignedEnrollmentToken } from "../../../src/core/fleet-model/statement.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";

export function endpointOf({ id, config }: SimProcess): BoltEndpoint {
  return { bolt: id, addresses: config.addresses.grpc, tlsPin: config.tlsPin };
}

/** A rename goes to the machine's own bolt. Null for a machine that is not enrolled. */
export function renameSettings(
  { saved }: SimEnvoy,
  hostname: string,
  token: SignedEnrollmentToken,
): EnrollmentSettings | null {
  if (saved === null) return null;
  const { placement, addresses, tlsPin } = saved.assignment.message;
  return { hostname, token, endpoints: [{ bolt: placement.owner, addresses, tlsPin }], renames: placement };
}
