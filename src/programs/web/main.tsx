/** The pages of a bolt, by their addresses. Each is a document of its own; scripts and styles come from the cache. */
import { render, type JSX } from "preact";
import { useEffect } from "preact/hooks";
import { keepSession } from "./ask.ts";
import { Bolt } from "./bolt.tsx";
import { Bolts } from "./bolts.tsx";
import { EnvoyPage } from "./envoy.tsx";
import { Envoys } from "./envoys.tsx";
import { FailingPage } from "./failures.tsx";
import { watchKeys } from "./keys.tsx";
import { LicensePage } from "./license.tsx";
import { Overview } from "./overview.tsx";
import { Policy } from "./policy.tsx";
import { RunLink, Runs } from "./runs.tsx";
import { printable } from "./printable.ts";
import { applyTheme, Shell, status } from "./shell.tsx";
import { SignIn } from "./sign-in.tsx";
import { Access } from "./access.tsx";
import { Enrollment } from "./enrollment.tsx";
import { OpenOrder } from "./orders/action.tsx";
import { Audit } from "./audit.tsx";

function Page(): JSX.Element {
  const [first = "", second, third, fourth] = location.pathname
    .split("/")
    .slice(1)
    .map((part) => printable(decodeURIComponent(part)));
  const name = status.value.value?.name;
  useEffect(() => {
    const title = document.querySelector("h1")?.textContent?.trim();
    document.title = [title, name, "Vigo Spanner"].filter((part) => part !== undefined && part !== "").join(" · ");
  });
  switch (first) {
    case "spanner":
      return second === "bolts" && third !== undefined ? <Bolt id={third} isDrain={fourth === "drain"} /> : <Bolts />;
    case "envoys":
      return second === undefined ? <Envoys /> : <EnvoyPage id={second} />;
    case "runs":
      if (second === "failing") return <FailingPage />;
      return second === undefined ? <Runs /> : <RunLink run={second} />;
    case "policy":
      return <Policy />;
    case "enrollment":
      return <Enrollment />;
    case "audit":
      return <Audit />;
    case "access":
      return <Access />;
    case "license":
      return <LicensePage />;
    default:
      return <Overview />;
  }
}

applyTheme();
watchKeys();
const isSigningIn = location.pathname === "/sign-in";
if (!isSigningIn) keepSession();
const page = isSigningIn ? (
  <SignIn />
) : (
  <Shell>
    <Page />
    <OpenOrder />
  </Shell>
);
render(page, document.body);
