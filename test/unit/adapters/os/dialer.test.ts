/** The race of names and addresses, and its words, with a resolver and connections that do as the test says. */
import { expect, test } from "vitest";
import { WrongIdentity, anyAddress, dial, type Dial } from "../../../../src/adapters/os/dialer.ts";
import { NameLookups } from "../../../../src/adapters/os/name-lookups.ts";
import { serverAddresses } from "../../../../src/adapters/yaml/ip-address.ts";

const one = "192.0.2.1";
const two = "192.0.2.2";
const six = "2001:db8::1";
const names = ["east.example.com:1530", "east:1530"];
const failing = (code: string): Promise<never> => Promise.reject(Object.assign(new Error(code), { code }));
const hanging = new Promise<never>(() => undefined);

/** What a name gives: addresses, or the code of an error. */
type Zone = Readonly<Record<string, readonly string[] | string | Promise<readonly string[]>>>;
/** What an address does: "open", "silent", "impostor", the code of an error, or open later. */
type Hosts = Readonly<Record<string, string | Promise<unknown>>>;

function dialing(zone: Zone, hosts: Hosts, more: Partial<Dial<string, string>> = {}) {
  const opened = new Map<string, AbortSignal>();
  const inThread = async (name: string): Promise<readonly string[]> => {
    const given = zone[name] ?? "ENOTFOUND";
    return typeof given === "string" ? failing(given) : given;
  };
  const made = dial<string, string>(names, {
    filter: anyAddress,
    connectMs: 600_000,
    lookups: new NameLookups({ inThread, inProcess: () => hanging }, 600_000),
    open: async ({ ip }, lost) => {
      opened.set(ip, lost);
      const does = hosts[ip] ?? "ECONNREFUSED";
      if (does === "silent") await new Promise((_, reject) => lost.addEventListener("abort", reject));
      else if (typeof does !== "string") await does;
      else if (does.startsWith("E")) await failing(does);
      return ip;
    },
    greet: (ip) => (hosts[ip] === "impostor" ? Promise.reject(new WrongIdentity("another key")) : ip),
    ...more,
  }).catch((error: Error) => error.message);
  return { made, opened };
}

function later<T>(): { readonly promise: Promise<T>; readonly resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => undefined;
  return { promise: new Promise<T>((given) => (resolve = given)), resolve };
}

test("a distant address is still waited for when the other family has failed", async () => {
  const distant = later<null>();
  const { made, opened } = dialing(
    { "east.example.com": [one, six] },
    { [one]: distant.promise, [six]: "ENETUNREACH" },
  );
  await expect.poll(() => opened.has(six)).toBe(true);
  distant.resolve(null);
  expect([await made, opened.get(one)?.aborted]).toEqual([one, false]);
});

test("TR-119 an address or a name that never answers holds no other up, and is let go", async () => {
  const byAddress = dialing({ "east.example.com": [six, one] }, { [six]: "silent", [one]: "open" });
  expect([await byAddress.made, byAddress.opened.get(six)?.aborted]).toEqual([one, true]);
  expect(await dialing({ "east.example.com": hanging, east: [one] }, { [one]: "open" }).made).toBe(one);
});

test("TR-119 a look-up is waited for beyond the time to connect", async () => {
  const slow = later<string[]>();
  const { made, opened } = dialing(
    { "east.example.com": slow.promise, east: [two] },
    { [one]: "open" },
    { connectMs: 1 },
  );
  await expect.poll(() => opened.has(two)).toBe(true);
  slow.resolve([one]);
  expect(await made).toBe(one);
});

test("an address that lost the race to another key is dialed again", async () => {
  const hosts: Record<string, string> = { [one]: "silent", [two]: "open" };
  const greet = (ip: string): Promise<string> => {
    hosts[one] = "open";
    return ip === one ? Promise.resolve(ip) : Promise.reject(new WrongIdentity("another key"));
  };
  expect(await dialing({ "east.example.com": [one, two] }, hosts, { greet }).made).toBe(one);
});

test("T9 of a server's name at most four addresses are dialed, the families in turn, and none that is link-local", async () => {
  const many = ["fe80::1", one, two, "192.0.2.3", "192.0.2.4", six];
  const { made, opened } = dialing({ "east.example.com": many }, {}, { filter: serverAddresses });
  await made;
  expect([...opened.keys()]).toEqual([one, six, two, "192.0.2.3"]);
  const only = dialing({ "east.example.com": ["fe80::1"] }, {}, { filter: serverAddresses });
  expect([await only.made, only.opened.size]).toEqual(["east.example.com:1530: its address is link-local", 0]);
  expect(await dialing({ "east.example.com": many.slice(1) }, { "192.0.2.4": "open" }).made).toBe("192.0.2.4");
});

const refused = "connection refused: nothing listens on this port";

test.each<[string, Zone, Hosts]>([
  ["host name not found", {}, {}],
  ["host name not found: DNS fails or does not answer", { "east.example.com": "EAI_AGAIN" }, {}],
  [refused, { "east.example.com": [one] }, {}],
  [refused, { "east.example.com": [six, one] }, { [six]: "ENETUNREACH" }],
  ["no route to this network", { "east.example.com": [six] }, { [six]: "ENETUNREACH" }],
  ["no answer in time", { "east.example.com": [one], east: [two] }, { [one]: "silent" }],
  ["another key", { "east.example.com": [one], east: [one] }, { [one]: "impostor" }],
  [`${refused} (${six}), no answer in time (${one})`, { "east.example.com": [six, one] }, { [one]: "silent" }],
  [`${refused}; east:1530: another key`, { "east.example.com": [one], east: [two] }, { [two]: "impostor" }],
  [`host name not found; east:1530: ${refused}`, { east: [one] }, {}],
])("TR-121 the error has the full name and its cause: %s", async (cause, zone, hosts) => {
  expect(await dialing(zone, hosts, { connectMs: 10 }).made).toBe(`east.example.com:1530: ${cause}`);
});

test("a dial that is cancelled ends its attempts, and says whether it waited for DNS or for the host", async () => {
  const stop = new AbortController();
  const ofHost = dialing({ "east.example.com": [one] }, { [one]: "silent" }, { cancel: stop.signal });
  const ofDns = dialing({ "east.example.com": hanging }, {}, { cancel: stop.signal });
  await expect.poll(() => ofHost.opened.has(one)).toBe(true);
  stop.abort();
  expect([await ofHost.made, ofHost.opened.get(one)?.aborted]).toEqual([`${names[0]}: no answer in time`, true]);
  expect(await ofDns.made).toContain("DNS fails or does not answer");
});
