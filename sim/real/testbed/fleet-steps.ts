/** The steps about real agents: enrolling and renaming them, and comparing what the bolts say of them. */
import { comparedText } from "../../scenario/answers.ts";
import { agentsOf } from "../../scenario/enroll.ts";
import { numbered } from "../../scenario/hostnames.ts";
import type { Step } from "../../scenario/steps.ts";
import { giveOrder } from "./orders.ts";
import { jsonIn } from "./programs.ts";
import type { RealRun } from "./real-run.ts";
import { orderOf, typed } from "./step-commands.ts";

type Of<Verb extends Step["do"]> = Extract<Step, { do: Verb }>;

async function createToken(
  run: RealRun,
  on: string,
  pattern: string,
  count: number,
  step?: string,
): Promise<string | undefined> {
  const order = orderOf("token-create", "token-created", step);
  const { out } = await giveOrder(run, run.server(on), order, typed("envoys token create", { count }, pattern));
  return jsonIn<{ token: string }>(out ?? "")?.token;
}

export function enroll(run: RealRun, step: Of<"enrol">): void {
  for (const [at, name] of step.on.entries()) run.schedule.beginAfter(at * step.apart, () => enrollAt(run, name, step));
}

async function enrollAt(run: RealRun, name: string, step: Of<"enrol">): Promise<void> {
  const own = step.hostname.replaceAll("{name}", name);
  const token = await createToken(run, name, step.voucher ?? numbered(own, "*"), step.envoys, step.id);
  if (token === undefined) return;
  const { host, grpc } = run.site.address(run.server(name).index);
  for (let number = 1; number <= step.envoys; number++) {
    const agent = run.addAgent(numbered(own, number), run.server(step.beside ?? name).index, {
      token,
      server: `${host}:${grpc}`,
    });
    run.envoys.set(agent.hostname, agent);
    agent.start();
  }
}

export async function rename(run: RealRun, step: Of<"rename">): Promise<void> {
  const agents = agentsOf(run, step.envoys);
  const token = await createToken(
    run,
    step.on,
    step.voucher ?? numbered(step.to, "*"),
    Math.max(1, agents.length),
    step.id,
  );
  if (token === undefined) return;
  const renamings = agents.map(async (agent, at) => {
    const before = agent.hostname;
    if (!(await agent.rename(numbered(step.to, at + 1), token))) return;
    run.envoys.delete(before);
    run.envoys.set(agent.hostname, agent);
  });
  await Promise.all(renamings);
}

/** Complete answers at one vector are equal, whoever gives them and how (I13). */
export async function compareAnswers(run: RealRun, step: Of<"compare-answers">): Promise<void> {
  const first = await run.server(step.on).ask("envoys", { source: step.source }, "envoys");
  const texts = new Map<string, string>();
  let count = 0;
  for (const server of first === null ? [] : run.servers.values()) {
    for (const source of server.isPaused ? [] : (["local", "fanout"] as const)) {
      const answer = await server.ask("envoys", { source, at: first?.vector ?? null }, "envoys");
      if (answer?.complete !== true) continue;
      // Only an envoy's own bolt knows its agent.
      texts.set(
        comparedText({ ...answer, envoys: answer.envoys.map((one) => ({ ...one, agent: null })) }),
        server.name,
      );
      count++;
    }
  }
  const [one, other] = texts.values();
  if (other !== undefined) run.fail("I13", other, `answers otherwise than ${one} at one vector`);
  const word = first === null ? "no process" : count < 2 ? "alone" : other === undefined ? "equal" : "differ";
  if (step.id !== undefined) run.answers.set(step.id, word);
}
