/**
 * The pages of a bolt, by their addresses. Each is a document of its own; scripts and styles come from the cache. The
 * first script has the overview. The code of the other pages is fetched when they are opened.
 */
import { render, type JSX } from "preact";
import { useEffect } from "preact/hooks";
import { keepSession } from "./ask.ts";
import { FailingPage } from "./failures.tsx";
import { watchKeys } from "./keys.tsx";
import { Overview } from "./overview.tsx";
import { printable } from "./printable.ts";
import { applyTheme, Shell, status } from "./shell.tsx";
import { OpenOrder } from "./orders/action.tsx";
import { Blank } from "./parts.tsx";

async function loadPage(): Promise<JSX.Element> {
  const [first = "", second, third, fourth] = location.pathname
    .split("/")
    .slice(1)
    .map((part) => printable(decodeURIComponent(part)));
  switch (first) {
    case "spanner":
      return second === "bolts" && third !== undefined
        ? import("./bolt.tsx").then(({ Bolt }) => <Bolt id={third} isDrain={fourth === "drain"} />)
        : import("./bolts.tsx").then(({ Bolts }) => <Bolts />);
    case "envoys":
      return second === undefined
        ? import("./envoys.tsx").then(({ Envoys }) => <Envoys />)
        : import("./envoy.tsx").then(({ EnvoyPage }) => <EnvoyPage id={second} />);
    case "runs":
      if (second === "failing") return <FailingPage />;
      return import("./runs.tsx").then(({ Runs, RunLink }) =>
        second === undefined ? <Runs /> : <RunLink run={second} />,
      );
    case "policy":
      return import("./policy.tsx").then(({ Policy }) => <Policy />);
    case "enrollment":
      return import("./enrollment.tsx").then(({ Enrollment }) => <Enrollment />);
    case "audit":
      return import("./audit.tsx").then(({ Audit }) => <Audit />);
    case "access":
      return import("./access.tsx").then(({ Access }) => <Access />);
    case "license":
      return import("./license.tsx").then(({ LicensePage }) => <LicensePage />);
    default:
      return <Overview />;
  }
}

function Frame({ page }: { page: JSX.Element }): JSX.Element {
  const name = status.value.value?.name;
  useEffect(() => {
    const title = document.querySelector("h1")?.textContent?.trim();
    document.title = [title, name, "Vigo Spanner"].filter((part) => part !== undefined && part !== "").join(" · ");
  });
  return (
    <Shell>
      {page}
      <OpenOrder />
    </Shell>
  );
}

const notLoaded = (
  <Blank title="This page could not be loaded.">
    <p>Reload it when the server can be reached.</p>
  </Blank>
);

document.querySelector("#not-loaded")?.remove();
applyTheme();
watchKeys();
if (location.pathname === "/sign-in")
  void import("./sign-in.tsx")
    .then(
      ({ SignIn }) => <SignIn />,
      () => notLoaded,
    )
    .then((page) => render(page, document.body));
else {
  keepSession();
  void loadPage()
    .catch(() => notLoaded)
    .then((page) => render(<Frame page={page} />, document.body));
}
