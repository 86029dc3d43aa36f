/** The faults of scenarios: a schema for each, with the parameters that editors offer. */
import { z } from "zod";
import { groups, moment, name, names, perMillion, range, signedSpan, span } from "./fields.ts";
import { speedUpTo } from "./load-forms.ts";
import type { Scope } from "../world/calm.ts";
import { countRate, rate } from "./rates.ts";

const at = moment.describe("When it begins.");
const until = moment.optional().describe("When it ends; never unless given.");
const bolt = name("The bolt with the fault.");
const from = names("Only from these bolts.").optional();
const to = names("Only to these bolts.").optional();
const share = perMillion.describe("How often.");

const envoys = z.string().max(300).describe("Hostnames of agents, as a pattern.");
const resource = z.string().max(512).describe("Its id, such as `file /etc/scenario`.");

/** The place of a fault in the fault model (docs/reference/promises.md). */
export interface FaultTraits {
  /** What it disturbs. Null for nothing, or for only what the simpler fault does that it contains. */
  readonly scope: Scope | null;
  /** How long it lasts without an `until`; else it is over at once. */
  readonly lasts?: "until heal" | "for good";
  readonly repeats?: true;
  /** Whether it loses what was stored, or puts a key into other hands. */
  readonly isDisaster?: true;
}

const lasting = (traits: FaultTraits): FaultTraits => ({ ...traits, lasts: "for good" });
const repeating = (traits: FaultTraits): FaultTraits => ({ ...traits, repeats: true });
const disaster = (traits: FaultTraits): FaultTraits => ({ ...traits, isDisaster: true });
const ofServer: FaultTraits = { scope: "server" };
const ofMachine: FaultTraits = { scope: "machine" };
const outage: FaultTraits = { scope: "outage" };
const onlyShown: FaultTraits = { scope: "other" };
const indirect: FaultTraits = { scope: null };
const untilHeal: FaultTraits = { ...ofServer, lasts: "until heal" };
const impairing = disaster(lasting(outage));

const declared = new Map<string, FaultTraits>();

export function traitsOf(kind: string): FaultTraits {
  return declared.get(kind) ?? indirect;
}

function form<Kind extends string, Shape extends z.core.$ZodLooseShape>(
  kind: Kind,
  traits: FaultTraits,
  about: string,
  shape: Shape,
): z.ZodObject<{ at: typeof at; fault: z.ZodLiteral<Kind> } & Shape, z.core.$strict> {
  declared.set(kind, traits);
  return z.strictObject({ at, fault: z.literal(kind), ...shape }).describe(about);
}

const restarts = moment.optional().describe("When it starts again; at once unless given.");
const last = span("1ms").describe("What was stored in so long a time before the fault is lost.");

/** The faults that damage-faults.ts plays. */
const damageForms = [
  form(
    "disk-rot",
    impairing,
    "Stored bytes change, as by a bad sector or a torn write. The server is not told, and runs on.",
    {
      bolt,
      in: z
        .enum(["database", "runs", "journal", "files"])
        .default("database")
        .describe("With database no server starts on it again; runs, journal and files are single records or files."),
      records: z.number().int().min(1).max(10_000).default(1).describe("How many runs, entries or files of policies."),
    },
  ),
  form(
    "copy-rot",
    disaster(indirect),
    "The copies that a standby keeps are damaged on its disk. It is not told, and runs on.",
    { bolt },
  ),
  form(
    "disk-lose-tail",
    disaster(indirect),
    "The machine loses power, and its database the last writes, although they were synced.",
    {
      until: restarts,
      bolt,
      last,
    },
  ),
  form(
    "copy-lose-tail",
    disaster(indirect),
    "A standby loses power, and its copies their last writes; its own database stays.",
    {
      until: restarts,
      bolt,
      last,
    },
  ),
  form("certificate-ends", onlyShown, "These servers have a certificate that ends soon, or has just ended.", {
    until: moment.optional().describe("When an operator installs valid ones; never unless given."),
    bolts: names("The servers."),
    after: span("0s", "800d").prefault("0s").describe("How long it is still valid."),
    of: z.enum(["server", "ca"]).default("server").describe("The server's own, or that of its CA."),
    renews: z.boolean().default(false).describe("The server has made it and renews it; else it is an operator's."),
  }),
  form("new-tls-key", indirect, "A server gets a certificate under another key, so its pin changes, and restarts.", {
    bolt,
  }),
  form(
    "take-address",
    indirect,
    "A machine gets the address of another, which gets a new one. Those that run restart.",
    {
      bolt: name("The server that gets the address: a member, one of another spanner, or one that has joined none."),
      from: name("The server that had it."),
    },
  ),
  form(
    "swap-addresses",
    indirect,
    "Each machine gets the address of the next, and the last that of the first. They restart.",
    {
      bolts: z.array(name("a bolt")).min(2).max(1_000).describe("The machines."),
    },
  ),
] as const;

const ends = moment.describe("When it ends.");
const among = envoys.default("*");
const ofGroup = {
  enrollment_token: name("The token of the group, from make-token, with {id} in its hostnames."),
  size: z.int().min(0).max(5_000).describe("How many machines the group is to have."),
};
const ofFleet = {
  until: moment.describe("When it ends. What is under way is cut short then."),
  envoys: among,
  rate: rate.describe("How often on average: a number such as 6/h, or a share of the machines such as 1%/d."),
};
const offFor = "How long each is off.";

/** The faults that everyday-faults.ts plays. */
const everydayForms = [
  form("machines-reboot", indirect, "Now and then a machine reboots.", {
    ...ofFleet,
    takes: range.prefault("1m..5m").describe(offFor),
  }),
  form("machines-go-off", indirect, "Now and then a machine is switched off for a long time.", {
    ...ofFleet,
    takes: range.prefault("1h..8h").describe(offFor),
  }),
  form("machines-retire", indirect, "Now and then a machine is switched off for good, and later removed.", {
    ...ofFleet,
    after: span().prefault("20m").describe("How long it is off before an operator removes it."),
  }),
  form("machines-arrive", indirect, "Now and then a new machine enrolls.", {
    until: ends,
    rate: countRate.describe("How often on average, such as 6/h."),
    on: names("The bolts; each machine asks one of those that run."),
    hostname: z
      .string()
      .max(300)
      .regex(/\{n\}/u, "Each new machine needs a hostname of its own; put {n} into this one.")
      .describe("The hostname of each; {n} counts from 1 and skips names in use, {name} is the bolt's name."),
  }),
  form(
    "cloud-group",
    indirect,
    "A cloud keeps a group of ephemeral machines at its size, and replaces those that go.",
    {
      until: moment.describe("When the cloud stops tending the group. Its machines run on."),
      ...ofGroup,
      lifetime: span("1s").optional().describe("The mean time until a machine is replaced, with a sign-off."),
      killed: rate.optional().describe("How often a machine goes without a sign-off, such as 5%/d or 1/h."),
      unhealthy: span().optional().describe("A machine is replaced once it has failed or been cut off for this long."),
      boot: span().prefault("2m").describe("How long a new machine takes to start. The first ones start at once."),
      every: span("1s").prefault("1m").describe("How often the cloud checks the group."),
    },
  ),
  form("cloud-resize", indirect, "A cloud-group gets another size. Machines that are too many sign off.", {
    until: moment.optional().describe("The size changes evenly until then; at once unless given."),
    ...ofGroup,
  }),
  form("machines-scale", indirect, "Now and then an autoscaler replaces a machine of its group, a harmed one first.", {
    until: ends,
    rate: countRate.describe("How often on average, such as 6/h."),
    enrollment_token: name("The token of the group, with {id} in its hostnames."),
    killed: perMillion.prefault("10%").describe("The share of the machines that go without signing off."),
  }),
  form("resource-flakes", indirect, "Now and then a resource fails, for one run of one machine.", {
    until: ends,
    envoys: among,
    resource,
    share: perMillion.describe("The chance of each run."),
  }),
] as const;

export const faultForms = [
  form("partition", untilHeal, "Bolts reach only those of their own group.", { until, groups }),
  form("isolate", untilHeal, "These bolts reach nobody and nobody reaches them.", {
    until,
    bolts: names("The bolts that are cut off."),
  }),
  form("one-way", untilHeal, "Messages from some bolts to others are lost; the other direction works.", {
    until,
    from: names("Senders."),
    to: names("Bolts that receive nothing from them."),
  }),
  form("bridge", untilHeal, "Two groups that reach each other only through one bolt.", {
    until,
    groups,
    by: name("The bridge."),
  }),
  form(
    "ring",
    untilHeal,
    "Each of these bolts reaches only its two neighbors among them; the last is next to the first.",
    {
      until,
      bolts: names("The bolts, in their order; `all` stands for b1, b2, ...").refine(
        (bolts) => bolts.join() === "all" || (bolts.length >= 4 && bolts.length <= 100),
        "A ring has 4 to 100 bolts; in a smaller one, all are neighbors.",
      ),
    },
  ),
  form("flapping", repeating(ofServer), "A partition that comes and goes.", {
    until: ends,
    groups,
    every: span("1s").describe("How long each state lasts."),
  }),
  form("swizzle", repeating(ofServer), "Bolts are cut off one by one and come back in another order.", {
    until: moment.describe("When all are back."),
    bolts: names("The bolts."),
  }),
  form("multicast-cut", untilHeal, "Multicast gets through nowhere, or not on these links; streams work.", {
    until,
    from,
    to,
  }),
  form("stream-cut", untilHeal, "Streams get through nowhere, or not on these links; multicast works.", {
    until,
    from,
    to,
  }),
  form("loss", untilHeal, "Datagrams are lost and segments of streams sent again.", {
    until,
    share,
    burst: z.number().int().min(0).max(1_000).default(0).describe("How many more datagrams are lost after a lost one."),
    only: z.literal("multicast").optional().describe("Leaves streams alone."),
    from,
    to,
  }),
  form("delay", untilHeal, "Everything takes longer.", { until, by: range.describe("How much longer."), from, to }),
  form("duplicate", untilHeal, "Datagrams arrive twice.", { until, share, from, to }),
  form("reorder", untilHeal, "Datagrams overtake each other.", {
    until,
    share,
    by: span("1ms").describe("The longest delay."),
    from,
    to,
  }),
  form("corrupt", untilHeal, "One bit of a datagram flips.", { until, share, from, to }),
  form("stream-corrupt", untilHeal, "One bit flips in messages on streams, between bolts and to and from agents.", {
    until,
    share,
    where: z
      .enum(["network", "memory"])
      .default("network")
      .describe("On the network TLS ends the connection; from bad memory the bytes reach the decoder."),
    from,
    to,
  }),
  form(
    "misdirect",
    untilHeal,
    "Who connects to a server's address reaches something else, as by a stale name or a shared IP.",
    {
      until,
      bolt: name("The server whose address it is. It can still connect to others."),
      to: name("The server that answers there; unless given, something that is no bolt.").optional(),
    },
  ),
  form("mtu", untilHeal, "Datagrams above a size are dropped.", {
    until,
    bytes: z.number().int().min(0).max(65_535).describe("The largest that passes."),
    from,
    to,
  }),
  form("crash", outage, "The process dies; some of its unsynced writes may survive.", { until, bolt }),
  form("power-cut", outage, "The machine dies without closing its connections.", { until, bolt }),
  form("crash-at-effect", ofServer, "The process dies between two effects, counted from here.", {
    until,
    bolt,
    number: z.number().int().min(0).max(100_000).describe("Effects that still happen."),
  }),
  form("crash-at-write", ofServer, "The process dies at a moment of its next write of such a row.", {
    until,
    bolt,
    moment: z.enum(["before-write", "before-sync", "after-sync"]).describe("The moment of the write."),
    row: z
      .enum(["any", "genesis", "mint", "revoke", "admit", "claim", "leave", "remove", "policy"])
      .default("any")
      .describe("The kind of row."),
  }),
  form("crash-loop", repeating(ofServer), "The process dies and starts again, over and over.", {
    until: moment.describe("When it stays up."),
    bolt,
    every: span("1s").describe("The time from each start to the next crash."),
  }),
  form("restart", ofServer, "The process dies and starts again at once.", { bolt }),
  form("stop", outage, "The process shuts down in order, as on SIGTERM.", { until, bolt }),
  form("pause", untilHeal, "The process is suspended, as by SIGSTOP, and continues later.", { until, bolt }),
  form("slow", untilHeal, "The process is short of processor time, so all its work takes longer.", {
    until,
    bolt,
    speed: speedUpTo(1).describe("The share of its speed that is left, such as 1%."),
  }),
  form("disk-full", untilHeal, "Writes fail because the disk is full.", { until, bolt }),
  form("disk-read-only", untilHeal, "Writes fail because the disk is read-only.", { until, bolt }),
  form("disk-fsync", untilHeal, "Syncs fail.", { until, bolt }),
  form("disk-slow", lasting(ofServer), "Every sync takes longer.", {
    until,
    bolt,
    by: span("1ms", "1h").describe("How much longer."),
  }),
  form("keep-image", indirect, "Copies the disk, for later.", { bolt, as: name("The name of the copy.") }),
  form("old-image", disaster(ofServer), "The machine starts from an old copy of its disk.", {
    bolt,
    image: name("The copy."),
    notice: z
      .boolean()
      .optional()
      .describe("The server is told, as after vigocli backup restore; a snapshot leaves no notice."),
    keeps_removals: z
      .boolean()
      .optional()
      .describe("It keeps the removals and revocations of its database, if that can be read. Only in the simulator."),
  }),
  form("wipe", disaster(ofServer), "The disk is empty; the key is kept.", { bolt }),
  form(
    "lose-disk",
    disaster(ofServer),
    "The machine dies with its database and the copies that it keeps; the key is kept.",
    {
      until: moment.optional().describe("When it starts with an empty disk; at once unless given."),
      bolt,
    },
  ),
  form("copy-full", untilHeal, "A standby has room for its own writes, but not for its copies.", { until, bolt }),
  form("copy-old-image", disaster(ofServer), "A standby starts with old copies; its own database stays.", {
    bolt,
    image: name("The name that keep-image gave the copy of its disk."),
  }),
  form("flood", impairing, "A member turns hostile and writes many rows at once.", {
    bolt,
    rows: z.number().int().min(1).max(50_000).describe("How many."),
  }),
  form("clone", impairing, "A second machine with the same key and disk starts.", {
    bolt,
    as: name("The name of the second machine."),
  }),
  form("thief", impairing, "A stranger with the stolen key and an old disk starts elsewhere.", {
    bolt,
    image: name("The copy of the disk that was stolen."),
    as: name("The name of the thief's machine."),
  }),
  form("clock-jump", ofServer, "The wall clock jumps.", {
    bolt,
    by: signedSpan.describe("How far; a negative duration jumps back."),
  }),
  form("clock-drift", lasting(ofServer), "The clock runs fast or slow.", {
    until,
    bolt,
    ppm: z.number().int().min(-100_000).max(100_000).describe("Millionths faster; slower when below zero."),
  }),
  form("clock-freeze", lasting(ofServer), "The wall clock stands still.", { until, bolt }),
  form("agent-crash", ofMachine, "The agents die; their disks stay.", { until, envoys }),
  form("agent-leave", ofMachine, "The machines shut down; ephemeral ones sign off first.", { until, envoys }),
  form("agent-restart", ofMachine, "The agents die and start, all in one moment.", { envoys }),
  form("agent-crash-loop", repeating(ofMachine), "The agents die and start again, over and over.", {
    until: moment.describe("When they stay up."),
    envoys,
    every: span("1s").describe("The time from each start to the next crash."),
  }),
  form("agent-clone", disaster(lasting(ofMachine)), "Each machine gets a clone with the same key and disk.", {
    until: moment.optional().describe("When the second machines are switched off; never unless given."),
    envoys,
  }),
  form("agent-rename", ofMachine, "The machines get another hostname and restart; key and disk stay.", {
    envoys,
    to: z.string().max(300).describe("The new hostname of each; {n} counts from 1."),
  }),
  form("agent-deaf", lasting(ofMachine), "These agents ignore redirects and go on as before.", { until, envoys }),
  form("agent-slow", lasting(ofMachine), "These agents take longer for each run, and to read each answer.", {
    until,
    envoys,
    by: span("1ms", "1h").describe("How much longer; after 10s they give a request up."),
  }),
  form("agent-keep-image", indirect, "Copies the disks of these agents, for later.", {
    envoys,
    as: name("The name of the copies."),
  }),
  form(
    "agent-old-image",
    disaster(ofMachine),
    "These agents start from an old copy of their disk; those without a copy are left alone.",
    {
      envoys,
      copy: name("The copies."),
    },
  ),
  form("agent-crash-at-write", lasting(ofMachine), "The agents die at a write of their disk.", {
    until,
    envoys,
    number: z.number().int().min(0).max(1_000).describe("Writes that still succeed."),
    moment: z.enum(["before", "after"]).describe("Whether that write is on the disk."),
  }),
  form(
    "agent-damage",
    disaster(indirect),
    "The machines lose power, and a file of their agents' state is damaged or empty afterwards.",
    {
      until: restarts,
      envoys,
      file: z.enum(["key", "place", "work"]).describe("Its key, its enrollment, or its policy and runs."),
      copies: z.enum(["one", "both"]).default("both").describe("Each of these files has a second copy."),
    },
  ),
  form(
    "resource-fails",
    onlyShown,
    "Applying a resource fails on these machines. The resource `state directory` stands for a full disk, on which every change fails too.",
    {
      until,
      envoys,
      resource,
    },
  ),
  form("lost-answer", lasting(ofMachine), "Answers of one kind get lost on their way to these agents.", {
    until,
    envoys,
    says: z.enum(["enrolled", "same", "policy", "placed", "noted"]).describe("The type of answer."),
  }),
  form("capture", indirect, "Someone keeps the datagrams this bolt sends from now on.", { bolt }),
  form("replay", ofServer, "Someone sends the captured datagrams of a bolt again.", {
    bolt,
    to: names("The bolts that receive them."),
  }),
  form("noise", ofServer, "Random bytes arrive as datagrams.", {
    to: names("The bolts that receive them."),
    count: z.number().int().min(1).max(100_000).describe("How many."),
    bytes: z.number().int().min(0).max(65_535).describe("How long each is."),
  }),
  form("move", ofServer, "These machines get other addresses, all at once, and restart.", {
    bolts: names("The machines."),
  }),
  ...damageForms,
  ...everydayForms,
  form(
    "heal",
    ofServer,
    "Ends every fault of the network, ends pauses and slowness of bolts, and starts what is down.",
    {},
  ),
] as const;

export const faultSchema = z.discriminatedUnion("fault", faultForms);
export type Fault = z.infer<typeof faultSchema>;
export type DamageFault = z.infer<(typeof damageForms)[number]>;
export type EverydayFault = z.infer<(typeof everydayForms)[number]>;
/** A fault that says itself when and whom it strikes. */
export type PlainFault = Exclude<Fault, EverydayFault>;

export function isEverydayFault(fault: Pick<Fault, "fault">): fault is EverydayFault {
  return everydayForms.some(({ shape }) => shape.fault.value === fault.fault);
}

export function isDamageFault(fault: Fault): fault is DamageFault {
  return damageForms.some(({ shape }) => shape.fault.value === fault.fault);
}

/** The kinds of faults that last for some time. All others are over at once. */
export const lastingKinds: ReadonlySet<string> = new Set(
  faultForms.filter(({ shape }) => "until" in shape).map(({ shape }) => shape.fault.value),
);
