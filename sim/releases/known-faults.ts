/**
 * The faults of the release ab8d57b0 itself that the simulator finds. All are mended in the current build. This is the
 * one list of them, and the reference of excuses is written from it.
 */
import { earlierExcuse, type Case, type EarlierExcuse } from "./earlier-excuse.ts";

const fault = (name: string, says: string, ...cases: Case[]): EarlierExcuse =>
  earlierExcuse("reference/excuses.md", `a fault of ab8d57b0: ${name}`, says, ...cases);

const lostDatabase = /^(?:(?:lose-disk|wipe) there|going back without a database)/u;

/** The codes with which the release refuses an order whose answer was lost. Judges take such an order as uncertain. */
export const lostAnswerCodes: readonly string[] = ["UNREACHABLE", "OWNER_UNAVAILABLE", "TARGET_UNAVAILABLE"];

export const lostAnswer = fault(
  "a lost answer is called a refusal",
  "If a bolt forwards an order and gets no reply, it reports a refusal, although the order may have been carried out.",
  {
    finds: /^P1 the order \S+ of \S+ was refused with TARGET_UNAVAILABLE/u,
    of: "some bolt",
    after: /^(?:reassign|drain|rebalance) there/u,
  },
);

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
    "If a machine returns to a bolt or enrolls again, and the bolt is then restored from an earlier backup, the bolt refuses that machine.",
    { finds: /^I1 \S+ is served by nobody/u, of: "its owner", after: /^(?:old-image|restore) there/u },
    { finds: /^I8 does not count/u, of: "its bolt", after: /^(?:old-image|restore) there/u },
  ),
  fault(
    "a restored bolt serves too early",
    "A restored bolt serves machines before it has got its list of machines back from its peers.",
    { finds: /^I21 was restored, and has not got/u, of: "its bolt, still" },
  ),
  fault(
    "a placement falls",
    "When a removed bolt's machine enrolls again, its placement number, which should only ever rise, may fall.",
    {
      finds: /^I5 the placement of \S+ fell/u,
      of: "its owner",
      after: /^remove/u,
    },
  ),
  fault(
    "an adopted machine counts twice",
    "If a bolt's removal is undone, the bolt still counts machines that other bolts adopted in the meantime.",
    { finds: /^I8 counts \S+ which is not there/u, of: "its bolt", after: /^remove/u },
    { finds: /^P5 counts \d+ envoys where/u, of: "its bolt", after: /^remove/u },
  ),
  fault(
    "an adopted machine is listed twice",
    "If a leaving bolt sends a machine to one bolt and a different bolt adopts it, both bolts list and count the machine.",
    {
      finds: /^P5 (?:counts \d+ envoys where|a list of envoys does not begin at its offset)/u,
      of: "its bolt",
      after: /^leave/u,
    },
  ),
  fault(
    "a served machine is expected",
    "After a restore or a lost reply, a bolt keeps waiting for a machine that another bolt already serves.",
    { finds: /^P2 expects \S+ at \S+ and it is being served/u, of: "some bolt" },
  ),
  fault(
    "a hostname gets two keys",
    "A bolt lets a second machine enroll under a hostname that another bolt still serves, and no check reports it.",
    { finds: /^P6 \S+ is served under two keys/u, of: "its owner" },
  ),
  fault(
    "a push is lost",
    "A pending `force-push` is lost if the machine is assigned to a bolt again and that bolt restarts.",
    { finds: /^P2 \S+ is served, and does not run for the push/u, of: "a bolt that has served it" },
  ),
  fault(
    "a restored agent spoils runs",
    "A restored or cloned agent reuses run numbers, so its reports overwrite stored runs. Its bolt also does not ask for the agent's latest run.",
    {
      finds: /^P4 (?:a list of runs lacks run|has another state of|shows \S+ (?:with another run|as \S+ with drift))/u,
      of: "some bolt",
      after: /^agent-(?:old-image|clone)/u,
    },
    { finds: /^P5 counts \d+ envoys where .*, by status/u, of: "some owner", after: /^agent-(?:old-image|clone)/u },
    { finds: /^P5 a list of envoys lacks/u, of: "a bolt that has served it", after: /^agent-(?:old-image|clone)/u },
  ),
  fault(
    "an agent that was adopted twice keeps its run to itself",
    "If two bolts adopt a restored agent, the agent does not repeat its last run to the bolt that keeps it, which may go on showing an older run.",
    { finds: /^P4 has another state of/u, of: "its agent", after: /^agent-old-image/u },
  ),
  // Drains and moves
  fault(
    "drained too early",
    "A bolt reports that it is drained before all its machines have reached another bolt. Its count of the machines that are left lacks those that have not yet confirmed their placement.",
    { finds: /^P7 is drained with/u, of: "its bolt" },
    { finds: /^P7 is \w+ with \d+ machines to go/u, of: "its bolt, still" },
  ),
  fault(
    "a machine that moved twice counts twice",
    "If a machine moves twice in quick succession, a bolt that missed the second move may go on listing it as moving, and count it twice.",
    {
      finds: /^P5 (?:counts \d+ envoys where|a list of envoys does not begin at its offset)/u,
      of: "its bolt, with open moves",
    },
  ),
  fault(
    "a machine between two bolts is not missed",
    "A machine that was handed over and never arrives is not counted as offline.",
    { finds: /^P10 counts 0 of \d+ moving machines as offline/u, of: "its bolt, still" },
  ),
  fault(
    "a stopped bolt that was declared dead still warns",
    "The check `fleet` counts the offline machines of a bolt that was declared dead and has stopped, until its last heartbeat is stale.",
    {
      finds: /^P10 nothing is wrong, and the check fleet says: \d+ of \d+ envoys? offline/u,
      of: "its bolt, still",
      after: /^(?:takeover|promote)/u,
    },
  ),
  fault(
    "the state of a drain is wrong",
    "If two commands change a drain in quick succession, the second may undo the first. After a crash, a drain that has ended may still be shown.",
    {
      finds: /^P2 (?:shows its drain as|is \w+, and its status says otherwise|accepts \w+ without a drain)/u,
      of: "its bolt",
    },
  ),
  lostAnswer,
  // Members
  fault(
    "a new row is fetched late",
    "A bolt that has taken a peer to be behind does not ask it for a new row until one and a half heartbeat intervals have passed.",
    { finds: /^I19 lacks a row of the kind/u, of: "its bolt, putting off the bolt that it names" },
  ),
  fault(
    "a successor loses pins",
    "If a bolt leaves and is later also removed, its successor loses the pins that it inherited.",
    { finds: /^I7 says that \S+ belongs to/u, of: "its bolt, still", after: /^leave/u },
    { finds: /^I7 owns other pinned hostnames/u, of: "some bolt", after: /^leave/u },
    { finds: /^P2 the list of pins has the wrong entries/u, of: "its bolt, still", after: /^leave/u },
    { finds: /^P8 the route of \S+ has the wrong owner/u, of: "its bolt, still", after: /^leave/u },
  ),
  fault(
    "a void removal is not listed",
    "If a removal is void because the recovery key that signed it was superseded, the removal is not listed as undone.",
    {
      finds: /^I2 the removal on .* does not count and is not listed as undone/u,
      of: "its bolt, still",
      after: /^recovery-replace/u,
    },
  ),
  fault(
    "a bolt keeps its own removal to itself",
    "A bolt that is given its own removal while it has no links stops serving, and never tells the other bolts.",
    {
      finds: /^I12 is removed, and all others have it as a member/u,
      of: "its bolt, still",
      after: /^remove(?:-signed)? there/u,
    },
    {
      finds: /^I1 \S+ belongs to \S+ and has not been served/u,
      of: "its owner, removed",
      after: /^remove(?:-signed)? there/u,
    },
  ),
  fault(
    "the recovery key raises alarms",
    "If the recovery key signs two removals at the same time, the bolts wrongly report a cloned server.",
    { finds: /^P10 has the alarm (?:fork|twin-rows) without a cause/u, of: "its bolt, still", after: /^remove/u },
  ),
  fault(
    "a stopped clone hides its original",
    "After a clone has stopped, other bolts may ignore the heartbeats of its original for 20 heartbeat intervals. They show it as stale and with the clone's machines, and may report that multicast does not work.",
    {
      finds: /^P10 (?:shows (?:the last heartbeat of|incarnation)|nothing is wrong, .* its last heartbeat is old)/u,
      of: "some bolt",
      after: /^clone there/u,
    },
    { finds: /^I12 still sees \S+ as stale/u, of: "some bolt", after: /^a recent clone there/u },
    { finds: /^P10 shows \d+ envoys, .* which has/u, of: "some bolt", after: /^a recent clone there/u },
    { finds: /^I13 does not hold the fleet of/u, of: "some bolt", after: /^a recent clone there/u },
    { finds: /^P10 says that multicast does not work/u, of: "its bolt, still", after: /^a recent clone there/u },
  ),
  fault(
    "multicast seems broken after a restart",
    "After a peer has restarted, a bolt overlooks its multicast heartbeats as long as they arrive on the stream first.",
    { finds: /^P10 says that multicast does not work/u, of: "its bolt, with a multicast number of a former life" },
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
    "If the disk fails during a join or a revocation, the bolt reports a refusal, although the change took effect.",
    { finds: /^P1 the order \S+ of \S+ was refused with STORAGE_/u, of: "its bolt, still", after: /^disk-/u },
    { finds: /^P2 a row of the kind admit was written without an order/u, of: "some bolt", after: /^disk-\S+ there/u },
  ),
  // Tokens
  fault("a restore reopens tokens", "A restored bolt accepts tokens that were revoked or used up.", {
    finds: /^P6 (?:lets \S+ in with a token whose uses are spent|lists a token as open that was revoked)/u,
    of: "its bolt",
    after: /^(?:old-image|restore|wipe|lose-disk|thief) there/u,
  }),
  fault(
    "a forgotten token cannot be revoked",
    "A token cannot be revoked if the bolt that created it has lost its record of it.",
    {
      finds: /^P2 refuses to revoke a token that is open/u,
      of: "some bolt",
      after: /^(?:old-image|restore|wipe|lose-disk|thief) there/u,
    },
  ),
  fault(
    "refused orders show among the tokens",
    "A token or a revocation is listed even though it could not be written to the disk.",
    {
      finds: /^P6 lists a token (?:as revoked that nobody has revoked|that nobody has made)/u,
      of: "some bolt",
      after: /^disk-\S+ there/u,
    },
  ),
  fault(
    "a machine loses its token",
    "A token's list of uses omits a machine that has enrolled again, or that its original bolt has adopted. The token may then admit one machine too many.",
    {
      finds: /^P6 lists (?:a token with too few uses|the envoys of a token without)/u,
      of: "some bolt",
      after: /^(?:takeover|promote|remove|enrol-again)/u,
    },
    {
      finds: /^P6 lets \S+ in with a token whose uses are spent/u,
      of: "its bolt",
      after: /^(?:enrol-again|(?:takeover|promote|remove) there)/u,
    },
  ),
  // Policies
  fault(
    "a folder undoes a version",
    "A server that has never published or pulled assumes that its `stacks/` is up to date, so a publish there undoes the changes made at other bolts. This continues after an upgrade, until the server pulls or publishes.",
    { finds: /^P2 undoes version \d+, which its folder lacks/u, of: "its bolt" },
  ),
  fault(
    "a missing version is called live",
    "If no running bolt has the content of the newest version, the history and the check `policy` still call that version live.",
    { finds: /^I17 cannot get the newest policy, and no check says so/u, of: "its bolt, still" },
    {
      finds: /^P2 its history does not call the served version live/u,
      of: "its bolt, still",
      after: /^(?:old-image|restore|wipe|lose-disk)/u,
    },
  ),
  fault(
    "a signed version is not found",
    "After a network partition, a bolt misses a signed version if newer unsigned versions fill its whole history.",
    { finds: /^P2 ends with another policy than/u, of: "some bolt", after: /^set-authors/u },
  ),
  fault(
    "a new key undoes accepted versions",
    "If `policy.accept` lists a bolt by name, and a successor takes over that name, the versions of the former key are no longer served.",
    { finds: /^P2 ends with (?:version|nothing)/u, of: "its bolt, listing a replaced bolt" },
  ),
  fault(
    "a dry run differs",
    "The dry run of `authors reset` may give a different result than the real command. A publish may omit its dry run's warning that a version was not compared.",
    { finds: /^P1 the order authors-reset .* its dry run/u, of: "its bolt, still" },
    { finds: /^P1 .* than its dry run: in published\.unseen/u, of: "its bolt, still" },
  ),
  // Lists and journals
  fault(
    "answers rest on old copies",
    "A bolt answers from stale copies of other bolts' data, which may lack a new machine, a failure, or the effect of an order that it just accepted.",
    { finds: /^P4 runs failures (?:has \d+ envoys for a resource|says that \d+ envoys fail)/u, of: "its bolt" },
    {
      finds:
        /^P5 (?:says that no bolt serves|answers from an old copy of|shows \S+ after it was taken out|an answer at a vector is partial)/u,
      of: "its bolt",
    },
    { finds: /^P4 runs failures counts more than fail/u, of: "its bolt" },
  ),
  fault(
    "a run is called unknown",
    "If a run has not reached a standby's copy yet, the standby says that no bolt has the run.",
    {
      finds: /^P4 answers RUN_UNKNOWN for a run/u,
      of: "its bolt",
    },
  ),
  fault(
    "a filter lets a row through",
    "A pinned machine is listed as misplaced if its bolt has not heard of the pin.",
    {
      finds: /^P5 a list of envoys has a row that its filter rules out/u,
      of: "its bolt",
      after: /^pin/u,
    },
  ),
  fault(
    "a journal lacks witnesses",
    "If a witness leaves or its reply is lost, the newest entry of a journal has too few witnesses.",
    { finds: /^P9 audit verify finds too few witnesses/u, of: "some bolt" },
  ),
  fault(
    "verify does not pass over a restore",
    "`audit verify --since` may report a restore that lies before that time, also if only a former witness runs this release.",
    { finds: /^P9 audit verify does not pass over the restore/u, of: "its bolt" },
    { finds: /^P9 audit verify does not pass over the restore/u, of: "some bolt, still" },
  ),
  fault(
    "a refusal is not in the journal",
    "While a primary waits for its standby, it refuses an order without first writing the refusal to its journal.",
    { finds: /^P9 its journal lacks .*: STANDBY_AWAITED/u, of: "its bolt" },
  ),
  // Pairs
  fault(
    "a reload does not hold",
    "While a primary waits for its standby, it does not show the settings of its last reload.",
    { finds: /^P10 says isSynchronous: false with sync: one/u, of: "its bolt, still", after: /^reconfigure there/u },
    {
      finds: /^P10 shows (?:\S+ with the interval|the last heartbeat of)/u,
      of: "some bolt",
      after: /^reconfigure there/u,
    },
  ),
  fault(
    "a held start keeps a wrong time",
    "A primary whose clock is corrected while it waits for its standby keeps using the wrong time.",
    { finds: /^P10 shows the clock of/u, of: "some bolt", after: /^clock-\S+ there/u },
  ),
  fault("a copy seems to lag", "After its clock has jumped, the check `copy` warns of a copy that does not lag.", {
    finds: /^P10 nothing is wrong, and the check copy says/u,
    of: "its bolt, still",
    after: /^clock-/u,
  }),
];
