/** Dialling the addresses of one name, with sockets that answer when the test says so. */
import { Socket } from "node:net";
import { expect, test } from "vitest";
import { alternating, firstConnection } from "../../../../src/adapters/os/first-connection.ts";

const far = "192.0.2.1";
const other = "192.0.2.2";
const six = "2001:db8::1";

function dialling(addresses: string[]) {
  const sockets = new Map<string, Socket>();
  const deadline = new AbortController();
  const open = (address: string): Socket => {
    const socket = new Socket();
    sockets.set(address, socket);
    return socket;
  };
  const begun = async (address: string): Promise<Socket> => {
    await expect.poll(() => sockets.has(address)).toBe(true);
    return sockets.get(address) ?? expect.fail();
  };
  const fail = async (address: string, code: string): Promise<void> =>
    void (await begun(address)).emit("error", Object.assign(new Error(code), { code }));
  return { made: firstConnection(addresses, open, deadline.signal), begun, fail, deadline };
}

test("a distant address is still waited for when the other family has failed", async () => {
  const { made, begun, fail } = dialling([far, six]);
  await fail(six, "ENETUNREACH");
  (await begun(far)).emit("connect");
  expect(await made).toBe(await begun(far));
  expect((await made).destroyed).toBe(false);
});

test("an address that never answers holds no other up, and is let go", async () => {
  const { made, begun } = dialling([six, far]);
  (await begun(far)).emit("connect");
  expect(await made).toBe(await begun(far));
  expect((await begun(six)).destroyed).toBe(true);
});

test("what the host said is told, rather than that this machine lacks a family", async () => {
  const { made, fail } = dialling([six, far]);
  const told = made.catch((error: unknown) => error);
  await fail(six, "ENETUNREACH");
  await fail(far, "ECONNREFUSED");
  expect(await told).toMatchObject({ code: "ECONNREFUSED" });
});

test("the deadline ends all attempts", async () => {
  const { made, begun, deadline } = dialling([six, far]);
  const sockets = [await begun(six), await begun(far)];
  deadline.abort();
  await expect(made).rejects.toMatchObject({ code: "ETIMEDOUT" });
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true]);
});

test("the families take turns", () => {
  expect(alternating([far, other, "192.0.2.3", six])).toEqual([far, six, other, "192.0.2.3"]);
  expect(alternating([])).toEqual([]);
});
