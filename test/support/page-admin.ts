/** Somebody who gives orders in a browser, with a token of their own. */
import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import type { Role } from "../../src/core/protocol/access.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { faultsOf, type OpenPage } from "./browser.ts";

export class PageAdmin {
  readonly page: Page;
  readonly form: Locator;
  readonly #troubles: string[];
  readonly #url: string;
  #token = "";

  constructor({ page, troubles }: OpenPage, { url }: TrialServer) {
    this.page = page;
    this.form = page.locator(".order");
    this.#troubles = troubles;
    this.#url = url;
  }

  static async signIn(opened: OpenPage, at: TrialServer, name: string, role: Role): Promise<PageAdmin> {
    const admin = new PageAdmin(opened, at);
    admin.#token = expectAnswer(await at.ask("auth-token-create", { name, role }), "auth-token").token ?? "";
    await admin.#enterToken();
    return admin;
  }

  async #enterToken(): Promise<void> {
    await this.visit("/sign-in");
    await this.page.locator("#token").fill(this.#token);
    await this.page.keyboard.press("Enter");
    await this.page.getByRole("heading", { name: "Overview" }).waitFor();
  }

  async visit(path: string): Promise<void> {
    await this.page.goto(`${this.#url}${path}`);
  }

  /** Opens an order, that of the row with this text if one is given, and fills in its fields. */
  async begin(label: string, fields: Readonly<Record<string, string>> = {}, row?: string): Promise<void> {
    const within = row === undefined ? this.page : this.page.locator("tr", { hasText: row });
    await within.locator(".act button", { hasText: new RegExp(`^${label}…$`, "u") }).click();
    for (const [name, text] of Object.entries(fields)) await this.form.getByLabel(name, { exact: true }).fill(text);
  }

  sees(text: string | RegExp): Promise<void> {
    return this.page.getByText(text).first().waitFor();
  }

  /** `name`: to type, for what cannot be undone. */
  async submit(name?: string): Promise<void> {
    const submit = this.form.locator("[type=submit]");
    if (name !== undefined) {
      await this.form.getByLabel("Sign in again").fill(this.#token);
      expect(await submit.isDisabled()).toBe(true);
      await this.form.getByLabel(`Type ${name} to confirm`).fill(name);
    }
    await submit.click();
  }

  async confirm(result: string | RegExp, name?: string): Promise<void> {
    await this.submit(name);
    await this.sees(result);
  }

  close(): Promise<void> {
    return this.page.keyboard.press("Escape");
  }

  async order(label: string, result: string, { name, row }: { name?: string; row?: string } = {}): Promise<void> {
    await this.begin(label, {}, row);
    await this.confirm(result, name);
    await this.close();
  }

  /** Nothing that axe-core or the browser has complained of since the last call, and nothing beside the screen. */
  async expectSound(): Promise<void> {
    const isWider = await this.page.evaluate<boolean>("document.documentElement.scrollWidth > innerWidth");
    expect.soft([await faultsOf(this.page), this.#troubles.splice(0), isWider]).toEqual([[], [], false]);
  }
}
