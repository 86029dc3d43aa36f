/**
 * The faults of the release ab8d57b0 itself that the simulator finds. All are mended in the current build. This is the
 * one list of them, and the reference of excuses is written from it.
 */
import { earlierExcuse, type Case, type EarlierExcuse } from "./earlier-excuse.ts";

const fault = (name: string, says: string, ...cases: Case[]): EarlierExcuse =>
  earlierExcuse("reference/excuses.md", `a fault of ab8d57b0: ${name}`, says, ...cases);

const lostDatabase = /^(?:(?:lose-disk|wipe) there|going back without a database)/u;

export const knownFaults: readonly EarlierExcuse[] = [
  // Machines
  fault(
    "a lost disk loses machines",
    "A server that has lost its database does not say so, and may leave its machines unserved for good.",
    { finds: /^I1 \S+ is served by nobody/u, of: "its owner", after: lostDatabase },
    { finds: /^I8 (?:does not count|counts \S+ which is not there)/u, of: "its bolt", after: lostDatabase },
  ),
  fault(
    "a restored bolt refuses a machine that came back",
    "A bolt that is restored to before a machine came back to it, or was enrolled again, does not serve that machine.",
    { finds: /^I1 \S+ is served by nobody/u, of: "its owner", after: /^(?:old-image|restore) there/u },
    { finds: /^I8 does not count/u, of: "its bolt", after: /^(?:old-image|restore) there/u },
  ),
  fault("a placement falls", "A machine of a removed bolt that enrolls again may get a lower placement than it had.", {
    finds: /^I5 the placement of \S+ fell/u,
    of: "its owner",
    after: /^remove/u,
  }),
  fault(
    "an adopted machine counts twice",
    "A bolt whose removal is undone goes on counting a machine that another has adopted.",
    { finds: /^I8 counts \S+ which is not there/u, of: "its bolt", after: /^remove/u },
    { finds: /^P5 counts \d+ envoys where/u, of: "its bolt", after: /^remove/u },
  ),
  fault(
    "an adopted machine is listed twice",
    "A machine that is adopted on its way from a bolt that has left is listed and counted at its target too.",
    {
      finds: /^P5 (?:counts \d+ envoys where|a list of envoys does not begin at its offset)/u,
      of: "its bolt",
      after: /^leave/u,
    },
  ),
  fault(
    "a served machine is expected",
    "A bolt goes on expecting a machine that another one serves, after a restore or a lost answer.",
    { finds: /^P2 expects \S+ at \S+ and it is being served/u, of: "some bolt" },
  ),
  fault(
    "a hostname gets two keys",
    "A bolt gives a hostname to a second key while its former owner serves the first, and no check says so.",
    { finds: /^P6 \S+ is served under two keys/u, of: "its owner" },
  ),
  fault(
    "a push is lost",
    "A push that waits for a machine is lost if that machine is placed anew and the bolt restarts.",
    { finds: /^P2 \S+ is served, and does not run for the push/u, of: "its bolt" },
  ),
  fault(
    "a restored agent spoils runs",
    "A run of a restored or cloned agent replaces the acknowledged one with its number, and its bolt does not ask for its last run.",
    {
      finds: /^P4 (?:a list of runs lacks run|has another state of|shows \S+ (?:with another run|as \S+ with drift))/u,
      of: "some bolt",
      after: /^agent-(?:old-image|clone)/u,
    },
  ),
  // Drains and moves
  fault(
    "drained too early",
    "A bolt calls itself drained while machines that have not arrived elsewhere depend on it.",
    { finds: /^P7 is drained with/u, of: "its bolt" },
  ),
  fault(
    "a machine between two bolts is not missed",
    "A machine that was handed over and never arrives is not counted as offline.",
    { finds: /^P10 counts 0 of \d+ moving machines as offline/u, of: "its bolt, still" },
  ),
  fault(
    "the state of a drain is wrong",
    "An order about a drain may undo the one just before it, and a crash may leave the mark of an ended drain.",
    { finds: /^P2 (?:shows its drain as|is \w+, and its status says otherwise)/u, of: "its bolt" },
  ),
  fault(
    "a lost answer is called a refusal",
    "An order that was passed on and got no answer is called refused, although it may be carried out.",
    {
      finds: /^P1 the order \S+ of \S+ was refused with TARGET_UNAVAILABLE/u,
      of: "some bolt",
      after: /^(?:reassign|drain|rebalance) there/u,
    },
    { finds: /^P1 the order upgrades of \S+ was refused with OWNER_UNAVAILABLE/u, of: "its bolt, still" },
    {
      finds: /^P2 has handed .* and no order in force says so/u,
      of: "some bolt",
      after: /^(?:reassign|drain|rebalance) there/u,
    },
    { finds: /^P10 marks \S+ as draining, which nobody has ordered/u, of: "some bolt", after: /^drain there/u },
  ),
  // Members
  fault(
    "a successor loses pins",
    "A successor loses the pins of a bolt that is removed after its leave.",
    { finds: /^I7 says that \S+ belongs to/u, of: "its bolt, still", after: /^leave/u },
    { finds: /^P2 the list of pins has the wrong entries/u, of: "its bolt, still", after: /^leave/u },
    { finds: /^P8 the route of \S+ has the wrong owner/u, of: "its bolt, still", after: /^leave/u },
  ),
  fault(
    "a void removal is not listed",
    "A removal that was signed by a recovery key which has lost its place is not listed as undone.",
    {
      finds: /^I2 the removal on .* does not count and is not listed as undone/u,
      of: "its bolt, still",
      after: /^recovery-replace/u,
    },
  ),
  fault(
    "the recovery key raises alarms",
    "Two removals that the recovery key signs at once raise the alarm of a clone.",
    { finds: /^P10 has the alarm (?:fork|twin-rows) without a cause/u, of: "its bolt, still", after: /^remove/u },
  ),
  fault("a clone goes unnoticed", "A clone whose clock differs from that of its original is not noticed.", {
    finds: /^P10 runs twice, and no bolt says so/u,
    of: "its bolt",
  }),
  fault("a void invite admits", "An invite from before a restore is shown as void, and still admits a server.", {
    finds: /^P6 accepts join in spite of TOKEN_VOID/u,
    of: "some bolt",
    after: /^(?:old-image|restore|wipe|lose-disk|thief) there/u,
  }),
  fault(
    "a failed write is called a refusal",
    "A join or a revocation that meets a failing disk is called refused, although it has happened.",
    { finds: /^P1 the order \S+ of \S+ was refused with STORAGE_/u, of: "its bolt, still", after: /^disk-/u },
    { finds: /^P2 a row of the kind admit was written without an order/u, of: "some bolt", after: /^disk-\S+ there/u },
  ),
  // Tokens
  fault("a restore reopens tokens", "A restored bolt takes revoked and spent tokens for open.", {
    finds: /^P6 (?:lets \S+ in with a token whose uses are spent|lists a token as open that was revoked)/u,
    of: "its bolt",
    after: /^(?:old-image|restore|wipe|lose-disk|thief) there/u,
  }),
  fault("a forgotten token cannot be revoked", "A token cannot be revoked while its maker has forgotten it.", {
    finds: /^P2 refuses to revoke a token that is open/u,
    of: "some bolt",
    after: /^(?:old-image|restore|wipe|lose-disk|thief) there/u,
  }),
  fault(
    "refused orders show among the tokens",
    "A token or a revocation that a failing disk did not take is listed all the same.",
    {
      finds: /^P6 lists a token (?:as revoked that nobody has revoked|that nobody has made)/u,
      of: "some bolt",
      after: /^disk-\S+ there/u,
    },
  ),
  fault(
    "a machine loses its token",
    "A machine that its first bolt adopts, or that enrolls again, is missing among the uses of its first token.",
    {
      finds: /^P6 lists (?:a token with too few uses|the envoys of a token without)/u,
      of: "some bolt",
      after: /^(?:takeover|promote|remove|enrol-again)/u,
    },
  ),
  // Policies
  fault(
    "a folder undoes a version",
    "A server that has never published or pulled takes its `stacks/` for current, and a publish there undoes the versions of others. That lasts beyond its upgrade, until it pulls or publishes.",
    { finds: /^P2 undoes version \d+, which its folder lacks/u, of: "its bolt" },
  ),
  fault(
    "a signed version is not found",
    "After a split, a bolt misses a signed version behind more unsigned ones than it keeps.",
    { finds: /^P2 ends with another policy than/u, of: "some bolt", after: /^set-authors/u },
  ),
  fault(
    "a dry run differs",
    "The dry run of `authors reset` may answer otherwise than the order, and a publish may not repeat that a version was not compared.",
    { finds: /^P1 the order authors-reset .* its dry run/u, of: "its bolt, still" },
    { finds: /^P1 .* than its dry run: in published\.unseen/u, of: "its bolt, still" },
  ),
  // Lists and journals
  fault(
    "answers rest on old copies",
    "A bolt answers from copies that are too old to have a new machine, a failure, or the effect of its own order.",
    { finds: /^P4 runs failures (?:has \d+ envoys for a resource|says that \d+ envoys fail)/u, of: "its bolt" },
    {
      finds:
        /^P5 (?:says that no bolt serves|answers from an old copy of|shows \S+ after it was taken out|an answer at a vector is partial)/u,
      of: "its bolt",
    },
  ),
  fault("a run is called unknown", "A standby says that no bolt keeps a run which only its copy lacks.", {
    finds: /^P4 answers RUN_UNKNOWN for a run/u,
    of: "its bolt",
  }),
  fault("a filter lets a row through", "A list of misplaced machines trusts the judgment of a bolt that lacks a pin.", {
    finds: /^P5 a list of envoys has a row that its filter rules out/u,
    of: "its bolt",
    after: /^pin/u,
  }),
  fault(
    "a journal lacks witnesses",
    "The newest entry of a journal lacks a witness when one has left, or has lost a reply.",
    { finds: /^P9 audit verify finds too few witnesses/u, of: "some bolt" },
  ),
  fault(
    "verify does not pass over a restore",
    "`audit verify --since` may report a restore that lies before that time.",
    { finds: /^P9 audit verify does not pass over the restore/u, of: "its bolt" },
  ),
  fault(
    "a refusal is not in the journal",
    "A primary that waits for its standby refuses an order before the entry is on its disk.",
    { finds: /^P9 its journal lacks .*: STANDBY_AWAITED/u, of: "its bolt" },
  ),
  // Pairs
  fault(
    "a reload does not hold",
    "A primary that waits for its standby shows other settings than a reload has given it.",
    { finds: /^P10 says isSynchronous: false with sync: one/u, of: "its bolt, still", after: /^reconfigure there/u },
    {
      finds: /^P10 shows (?:\S+ with the interval|the last heartbeat of)/u,
      of: "some bolt",
      after: /^reconfigure there/u,
    },
  ),
  fault(
    "a held start keeps a wrong time",
    "A primary whose clock is corrected while it waits for its standby goes on from the wrong time.",
    { finds: /^P10 shows the clock of/u, of: "some bolt", after: /^clock-\S+ there/u },
  ),
  fault("a copy seems to lag", "After its clock has jumped, the check `copy` warns of a copy that does not lag.", {
    finds: /^P10 nothing is wrong, and the check copy says/u,
    of: "its bolt, still",
    after: /^clock-/u,
  }),
];
