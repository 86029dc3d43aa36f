/** Which questions of pages are asked, and when, without a socket. */
import { expect, test } from "vitest";
import type { AnswerJson } from "../../../../../src/programs/admin-api/verbs.ts";
import { LiveQuestions } from "../../../../../src/programs/admin-api/web/live-questions.ts";

const answer: AnswerJson = { answer: "license-fingerprint", fingerprint: "ab" };

/** Questions whose answers the test gives. */
function questionsOf(): { questions: LiveQuestions; asked: string[]; answerAll: () => void } {
  const asked: string[] = [];
  const open: ((given: AnswerJson) => void)[] = [];
  const questions = new LiveQuestions((address) => {
    asked.push(address);
    return new Promise((resolve) => open.push(resolve));
  });
  return { questions, asked, answerAll: () => open.splice(0).forEach((resolve) => resolve(answer)) };
}

test("a page that scrolls through many questions has only those asked that it stays at", async () => {
  const { questions, asked, answerAll } = questionsOf();
  const told: string[] = [];
  const at = (place: number): string => `/envoys?offset=${place}`;
  for (let place = 0; place < 100; place++) {
    const follower = (): void => void told.push(at(place));
    questions.follow(at(place), follower);
    if (place < 99) questions.leave(at(place), follower);
  }
  expect(asked).toEqual([at(0)]);
  answerAll();
  await expect.poll(() => asked).toEqual([at(0), at(99)]);
  answerAll();
  await expect.poll(() => told).toEqual([at(99)]);
});

test("an answer that does not come holds up no other question for long", async () => {
  const { questions, asked } = questionsOf();
  for (const address of ["/a", "/b", "/c"]) questions.follow(address, () => undefined);
  await expect.poll(() => asked).toEqual(["/a", "/b", "/c"]);
});

test("a question is not asked again when its last follower leaves at being told", async () => {
  const { questions, asked, answerAll } = questionsOf();
  const isTold = new Promise<void>((resolve) => {
    const follower = (): void => {
      questions.leave("/a", follower);
      resolve();
    };
    questions.follow("/a", follower);
  });
  answerAll();
  await isTold;
  questions.follow("/b", () => undefined);
  // Its second round comes later than one of /a would.
  await expect.poll(() => (answerAll(), asked.filter((address) => address === "/b").length)).toBeGreaterThan(1);
  expect(asked.filter((address) => address === "/a")).toHaveLength(1);
});
