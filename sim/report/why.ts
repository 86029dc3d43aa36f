/**
 * Explains, in the HTML report of a simulated run, why a bolt or an agent had not got something by a chosen moment.
 * That something is a topic: a roster row, the heartbeats of a peer, or a type of message. The answer is a list of
 * sentences, made from the recorded states, messages and faults of the run.
 *
 * The history (history.ts) is compact. Bolts, topics and texts are indexes into its lists, and it has these tuples:
 * - a change of state: [atUs, event, value]; for a row the value is 1 while the bolt holds it, else 0
 * - the outcome of an agent's request: [atUs, event, text, bolt, failed]
 * - an event: [atUs, id, parent, bolt, text, did]
 * - the arrival of a message: [atUs, event]
 */
import {
  acceptField,
  changeAt,
  countUntil,
  isInForce,
  secondsText,
  textAt,
  type AgentChange,
  type Change,
  type History,
  type HistoryMessage,
  type Topic,
} from "./history.ts";
import { fieldAt, stalePeers } from "./snapshot.ts";

/** A sentence, and the event that shows it or 0. */
export interface Finding {
  readonly text: string;
  readonly event: number;
}

export interface Question {
  /** The name of a bolt, or the hostname of an agent. */
  readonly who: string;
  readonly topic: number;
  readonly atUs: number;
}

/** A question about a bolt. */
interface Inquiry extends Question {
  readonly history: History;
  readonly bolt: number;
  readonly subject: Topic;
}

/** The most reasons that one explanation lists, and the most names in one sentence. */
const groupsMax = 8;

/** Answers a question. The first finding says whether the thing arrived, and the others say why. */
export function why(history: History, question: Question): Finding[] {
  const bolt = history.bolts.indexOf(question.who);
  const subject = history.topics[question.topic];
  if (bolt < 0) return whyOfAgent(history, question);
  if (subject === undefined) return [];
  const inquiry = { ...question, history, bolt, subject };
  return { row: whyOfRow, heartbeats: whyOfHeartbeats, messages: whyOfMessages }[subject.kind](inquiry);
}

/**
 * The questions worth asking at a moment: for each bolt the newest row that it lacks and the heartbeats of a stale
 * peer, and one question for each agent whose last request failed. Bolts that are no members come last.
 */
export function openQuestions(history: History, atUs: number): Question[] {
  const { states, topics, bolts } = history;
  const has = (bolt: number, topic: number): boolean => changeAt(states[bolt]?.rows[topic], atUs)?.[2] === 1;
  const held = [...topics.keys()].filter((topic) => bolts.some((_, bolt) => has(bolt, topic)));
  const rows = bolts.map((who, bolt) => {
    const lacks = (topic: number): boolean =>
      !has(bolt, topic) || (topics[topic]?.version ?? 0) > servedVersion(history, bolt, atUs);
    return { who, atUs, topic: held.findLast(lacks) ?? -1 };
  });
  const heartbeats = bolts.map((who, bolt) => {
    const stale = stalePeers(history, bolt, atUs);
    const isStale = ({ kind, author }: Topic): boolean => kind === "heartbeats" && stale.includes(author);
    return { who, atUs, topic: topics.findIndex(isStale) };
  });
  const answers = history.agents
    .filter(([, outcomes]) => outcomes[countUntil(outcomes, atUs, ([us]) => us) - 1]?.[4] === 1)
    .map(([who]) => ({ who, atUs, topic: -1 }));
  const ofBolts = [...rows, ...heartbeats].filter(({ topic }) => topic >= 0);
  const isInside = ({ who }: Question): boolean => isMember(history, bolts.indexOf(who), atUs);
  return [...ofBolts.filter(isInside), ...answers, ...ofBolts.filter((one) => !isInside(one))];
}

/** The question with which a run opens. After a violation it is about what that names, or a named machine's bolt. */
export function firstQuestion(history: History, atUs: number): Question {
  const { bolts, focus } = history;
  const open = openQuestions(history, atUs);
  const named = [...focus.names, bolts[focus.bolt]].flatMap((name) => open.filter(({ who }) => who === name));
  const [first] = focus.names.length > 0 ? named : open;
  return first ?? { who: bolts[focus.bolt] ?? bolts[0] ?? "", topic: -1, atUs };
}

function isMember(history: History, bolt: number, atUs: number): boolean {
  return fieldAt(history, bolt, "phase", atUs).startsWith("member");
}

function servedVersion(history: History, bolt: number, atUs: number): number {
  return Number(/^version (\d+)/u.exec(fieldAt(history, bolt, "policy", atUs))?.[1] ?? 0);
}

/** Explains why a bolt that has had the row of a policy since `sinceUs` does not serve that policy. */
function whyNotServed(inquiry: Inquiry, sinceUs: number, event: number): Finding[] {
  const { history, who, bolt, subject, atUs } = inquiry;
  const verdict = { text: `${who} does not serve ${subject.text} at ${secondsText(atUs)}.`, event: 0 };
  const accepted = fieldAt(history, bolt, acceptField, atUs);
  const author = history.bolts[subject.author];
  if (accepted !== "" && author !== undefined && !accepted.split(", ").includes(author)) {
    const text = `It has the row, but by its setting "accept" it takes only policies of ${accepted}, not of ${author}.`;
    return [verdict, { text, event }];
  }
  const pages = history.messages.filter(({ from, to, text, atUs: us }) => {
    return (
      (from === bolt || to === bolt) &&
      us >= sinceUs &&
      us <= atUs &&
      / (?:policy-page|file)/u.test(history.texts[text] ?? "")
    );
  });
  const note = history.events.findLast(([us, , , by, , did]) => {
    return by === bolt && us >= sinceUs && us <= atUs && history.texts[did]?.includes("notes policy");
  });
  return [
    verdict,
    { text: `It got the row at ${secondsText(sinceUs)}; the contents have to be fetched over a stream.`, event },
    ...(note === undefined ? [] : [{ text: `It ${history.texts[note[5]] ?? ""}.`, event: note[1] }]),
    ...hindrances(inquiry, bolt),
    ...closedStreams(inquiry, history.bolts),
    ...(pages.length === 0 ? [{ text: "It has asked nobody for them since.", event: 0 }] : []),
    ...fates(inquiry, pages, "Fetching: "),
    ...faultsSince(history, sinceUs, atUs),
  ];
}

/**
 * Findings about closed streams. A bolt does not try a stream that it knows to be closed, so no lost message shows it.
 * The peer may know that a moment sooner.
 */
function closedStreams({ history, who, bolt, atUs }: Inquiry, peers: readonly string[]): Finding[] {
  const link = (peer: string): Change[] | undefined => {
    const other = history.bolts.indexOf(peer);
    const ends = [history.states[bolt]?.links[other], history.states[other]?.links[bolt]];
    return ends.find((changes) => textAt(history, changes, atUs) !== "");
  };
  const groups = grouped(peers, (peer) => textAt(history, link(peer), atUs)).filter(([reason]) => reason !== "");
  return groups.slice(0, groupsMax).map(([reason, names]) => {
    const event = changeAt(link(names[0] ?? ""), atUs)?.[1] ?? 0;
    return { text: `${who} has no stream to ${listText(names)}: ${reason}.`, event };
  });
}

/** Explains how a bolt got a roster row, or why it lacks the row: its own state, lost messages, closed streams. */
function whyOfRow(inquiry: Inquiry): Finding[] {
  const { history, who, bolt, topic, subject, atUs } = inquiry;
  const firstUs = history.states.map(({ rows }) => rows[topic]?.[0]?.[0] ?? Infinity);
  const bornUs = Math.min(...firstUs);
  if (bornUs > atUs) return [{ text: `Nobody had ${subject.text} by ${secondsText(atUs)}.`, event: 0 }];
  const changes = history.states[bolt]?.rows[topic];
  const [sinceUs = bornUs, event = 0, isHeld] = changeAt(changes, atUs) ?? [];
  if (isHeld === 1) {
    if ((subject.version ?? 0) > servedVersion(history, bolt, atUs)) return whyNotServed(inquiry, sinceUs, event);
    const text = `${who} has had ${subject.text} since ${secondsText(sinceUs)}.`;
    return [{ text, event }, ...hindrances(inquiry, bolt), ...fates(inquiry, sent(inquiry, 0, sinceUs))];
  }
  const later = changes?.find(([us]) => us > atUs);
  const outlook = later === undefined ? "" : ` It gets it at ${secondsText(later[0])}.`;
  const holders = history.bolts.filter((_, other) => changeAt(history.states[other]?.rows[topic], atUs)?.[2] === 1);
  const lacks = { text: `${who} lacks ${subject.text} at ${secondsText(atUs)}.${outlook}`, event: later?.[1] ?? 0 };
  const unstored = notStored(inquiry, sinceUs);
  if (unstored.length > 0) return [lacks, ...unstored, ...hindrances(inquiry, bolt)];
  const isHolder = (other: number, us: number): boolean => (firstUs[other] ?? Infinity) <= us;
  // A row that was missed is fetched later, in an exchange with any bolt that has it.
  const exchanges = history.messages.filter(({ from, to, atUs: us, lost, topics }) => {
    const isBetween = (to === bolt && isHolder(from, us)) || (from === bolt && isHolder(to, us));
    return lost !== null && isBetween && us >= sinceUs && us <= atUs && !topics.includes(topic);
  });
  return [
    lacks,
    ...(isHeld === 0 ? [{ text: `It had the row, and lost it at ${secondsText(sinceUs)}.`, event }] : []),
    { text: `The row appeared at ${secondsText(bornUs)} and is held by ${listText(holders)}.`, event: 0 },
    ...hindrances(inquiry, bolt),
    ...(subject.author === bolt ? [] : hindrances(inquiry, subject.author)),
    ...attempts(inquiry, sinceUs),
    ...closedStreams(inquiry, holders),
    ...fates(inquiry, isMember(history, bolt, atUs) ? exchanges : [], "Catching up: "),
    ...faultsSince(history, sinceUs, atUs),
  ];
}

/** The finding for a row that arrived at a bolt whose disk fails. Losses in the network do not matter then. */
function notStored(inquiry: Inquiry, sinceUs: number): Finding[] {
  const { history, who, bolt, atUs } = inquiry;
  if (fieldAt(history, bolt, "disk", atUs) === "") return [];
  const arrivals = takenBy(sent(inquiry, sinceUs, atUs), atUs);
  if (arrivals.length === 0) return [];
  const period = periodText(arrivals.map(([us]) => us));
  const text = `The row reached ${who} ${period}, but its disk does not store it: the network is not the cause.`;
  return [{ text, event: arrivals[0]?.[1] ?? 0 }];
}

/** Says how old the newest heartbeat is that a bolt has of a peer, and what became of later ones. */
function whyOfHeartbeats(inquiry: Inquiry): Finding[] {
  const { history, who, bolt, subject, atUs } = inquiry;
  if (subject.author === bolt) return [{ text: `These are the heartbeats of ${who} itself.`, event: 0 }];
  const [, event = 0, heardUs = -1] = changeAt(history.states[bolt]?.heard[subject.author], atUs) ?? [];
  const newest = heardUs < 0 ? "none" : `none newer than ${secondsText(heardUs)}`;
  return [
    { text: `Of the ${subject.text}, ${who} has ${newest} at ${secondsText(atUs)}.`, event },
    ...[bolt, subject.author].flatMap((one) => hindrances(inquiry, one)),
    ...attempts(inquiry, heardUs),
    ...closedStreams(inquiry, history.bolts.slice(subject.author, subject.author + 1)),
    ...faultsSince(history, heardUs, atUs),
  ];
}

function whyOfMessages(inquiry: Inquiry): Finding[] {
  const { who, bolt, subject, atUs } = inquiry;
  const all = sent(inquiry, 0, atUs);
  const taken = takenBy(all, atUs);
  const text = `${who} got ${taken.length} of ${all.length} ${subject.text} by ${secondsText(atUs)}.`;
  return [
    { text, event: 0 },
    ...hindrances(inquiry, bolt),
    ...attempts(inquiry, 0),
    ...closedStreams(inquiry, inquiry.history.bolts),
  ];
}

/** An agent gets everything in answers of its bolt, so this lists those answers and then asks the same of the bolt. */
function whyOfAgent(history: History, question: Question): Finding[] {
  const { who, atUs } = question;
  const outcomes = history.agents.find(([hostname]) => hostname === who)?.[1].filter(([us]) => us <= atUs) ?? [];
  const last = outcomes.at(-1);
  if (last === undefined) return [{ text: `No request of ${who} had ended by ${secondsText(atUs)}.`, event: 0 }];
  const groups = grouped(outcomes, ([, , text]) => history.texts[text] ?? "");
  const finding = (text: string, group: readonly AgentChange[]): Finding => {
    const times = group.length === 1 ? "once" : `${group.length} times`;
    return { text: `It got ${text}, ${times}, ${periodText(group.map(([us]) => us))}.`, event: group[0]?.[1] ?? 0 };
  };
  const bolt = history.bolts[last[3]];
  const findings = [
    { text: `${who} last asked at ${secondsText(last[0])}, and last reached ${bolt ?? "no bolt"}.`, event: last[1] },
    ...groups.slice(-groupsMax).map(([text, group]) => finding(text, group)),
    ...faultsSince(history, last[0], atUs),
    ...(bolt === undefined ? [] : why(history, { ...question, who: bolt })),
  ];
  return [...new Map(findings.map((one) => [one.text, one])).values()];
}

/** The messages about the topic that were sent to the bolt in a period. */
function sent({ history, bolt, topic }: Inquiry, fromUs: number, untilUs: number): HistoryMessage[] {
  return history.messages.filter(({ to, atUs, topics }) => {
    return to === bolt && atUs >= fromUs && atUs <= untilUs && topics.includes(topic);
  });
}

/** The arrivals of the messages that their bolt had taken by a moment. */
function takenBy(messages: readonly HistoryMessage[], atUs: number): NonNullable<HistoryMessage["arrival"]>[] {
  return messages.flatMap(({ lost, arrival }) =>
    lost === null && arrival !== null && arrival[0] <= atUs ? [arrival] : [],
  );
}

/** Says what became of the messages about the topic that were sent to the bolt since a moment, if any were. */
function attempts(inquiry: Inquiry, fromUs: number): Finding[] {
  const messages = sent(inquiry, fromUs, inquiry.atUs);
  if (messages.length > 0) return fates(inquiry, messages);
  const since = secondsText(Math.max(fromUs, inquiry.history.fromUs));
  return [{ text: `Nobody has sent it to ${inquiry.who} since ${since}.`, event: 0 }];
}

/** Groups messages by their fate (arrived, under way, or lost for some reason), and makes one finding per group. */
function fates({ history, atUs, subject }: Inquiry, messages: readonly HistoryMessage[], prefix = ""): Finding[] {
  const groups = grouped(messages, (message) => fateText(history, message, atUs));
  const findings = groups.slice(-groupsMax).map(([fate, group]) => {
    const links = listText([...new Set(group.map(({ from, to }) => `${history.bolts[from]} → ${history.bolts[to]}`))]);
    const count = `${group.length} ${group.length === 1 ? "message" : "messages"}`;
    const period = periodText(group.map((message) => message.atUs));
    const stale = subject.kind === "heartbeats" && fate.startsWith("arrived") ? ", with nothing newer" : "";
    return { text: `${prefix}${count} (${links}) ${period}: ${fate}${stale}.`, event: group[0]?.event ?? 0 };
  });
  const more = groups.length - findings.length;
  return more === 0 ? findings : [{ text: `${more} earlier reasons are left out.`, event: 0 }, ...findings];
}

/** What had become of a message by a moment. */
export function fateText({ texts }: History, { arrival, lost, slowed }: HistoryMessage, atUs: number): string {
  const delay = slowed === undefined ? "" : `, under ${texts[slowed] ?? ""}`;
  if (arrival !== null && arrival[0] > atUs) return `still on the way${delay}`;
  if (lost === null) return `arrived${delay}`;
  const reason = texts[lost] ?? "";
  return arrival !== null || reason.includes("the fault") ? reason : reason + delay;
}

/**
 * Findings about a bolt's own state that keep it from sending or accepting anything. Three fields are compared with
 * their `usual` texts: the process runs, the bolt is a member, and no disk failure is noted.
 */
function hindrances({ history, atUs }: Inquiry, bolt: number): Finding[] {
  return Object.entries({ process: "running", phase: "member", disk: "" }).flatMap(([field, usual]) => {
    const [sinceUs, event = 0, value = -1] = changeAt(history.states[bolt]?.fields[field], atUs) ?? [];
    const text = history.texts[value] ?? "";
    if (sinceUs === undefined || text.split(":")[0] === usual) return [];
    return { text: `The ${field} of ${history.bolts[bolt]} has been "${text}" since ${secondsText(sinceUs)}.`, event };
  });
}

function faultsSince({ faults }: History, fromUs: number, untilUs: number): Finding[] {
  const texts = faults.filter((lane) => isInForce(lane, fromUs, untilUs)).map(({ text }) => `"${text}"`);
  return texts.length === 0
    ? []
    : [{ text: `All faults since ${secondsText(Math.max(fromUs, 0))}: ${listText(texts)}.`, event: 0 }];
}

function grouped<Item>(items: readonly Item[], keyOf: (item: Item) => string): [string, Item[]][] {
  return [...Map.groupBy(items, keyOf)];
}

function periodText(moments: readonly number[]): string {
  const first = secondsText(moments[0] ?? 0);
  const last = secondsText(moments.at(-1) ?? 0);
  return first === last ? `at ${first}` : `from ${first} to ${last}`;
}

export function listText(items: readonly string[]): string {
  const more = items.length > groupsMax ? ` and ${items.length - groupsMax} more` : "";
  return items.length === 0 ? "nobody" : items.slice(0, groupsMax).join(", ") + more;
}
