/** Asks the servers of a frozen store about all that they have stored. */
import { openedAfterMs, type ServerName, type Site } from "./site.ts";
import { storedAtMs } from "./workshop.ts";

/** By question, such as `east /config/history/2`. */
export type StoredAnswers = Readonly<Record<string, unknown>>;

const lists = `/spanner/identity /spanner/invites /spanner/pins /spanner/recovery /license /auth/tokens /authors
  /envoys?source=fanout /envoys/tokens /runs?limit=200 /runs/failures /runs/failing /config/history /config/status
  /rollout /pauses /audit?limit=200&beforeMs=${storedAtMs + openedAfterMs}`.split(/\s+/u);

/** These say where an answer came from, which depends on the moment of asking. */
const passing = new Set(["bolts", "vector", "complete", "follow"]);

interface Lists {
  readonly envoys?: readonly { readonly hostname: string; readonly boltName: string }[];
  readonly runs?: readonly { readonly envoy: string; readonly number: number }[];
  readonly versions?: readonly { readonly version: number }[];
}

/** Every list that the running programs have, and each of its machines, runs and versions. */
export async function questionsFor(site: Site): Promise<string[]> {
  const questions: string[] = [];
  for (const at of ["east", "west", "solo"] as const) {
    // east asks west for its runs and its journal.
    for (const list of lists.filter((one) => at !== "west" || !/^\/(?:runs|audit)/u.test(one))) {
      const answer = await site.get<Lists>(at, list);
      if (answer === undefined) continue;
      const { envoys = [], runs = [], versions = [] } = answer;
      const own = envoys.filter(({ boltName }) => at === "solo" || boltName === at);
      const paths = [
        list,
        ...(list.startsWith("/envoys?") ? own.map(({ hostname }) => `/envoys/${hostname}`) : []),
        ...(list.startsWith("/runs?") ? runs.map(({ envoy, number }) => `/envoys/${envoy}/run?number=${number}`) : []),
        ...(list === "/config/history" ? versions.map(({ version }) => `/config/history/${version}`) : []),
      ];
      questions.push(...paths.map((path) => `${at} ${path}`));
    }
  }
  return questions;
}

export async function answersTo(site: Site, questions: readonly string[]): Promise<StoredAnswers> {
  const answers: Record<string, unknown> = {};
  for (const question of questions) {
    const [at, path = ""] = question.split(" ");
    const answer = await site.get<object>(at as ServerName, path);
    if (answer !== undefined)
      answers[question] = Object.fromEntries(Object.entries(answer).filter(([key]) => !passing.has(key)));
  }
  return answers;
}
