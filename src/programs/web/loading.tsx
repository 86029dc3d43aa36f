/** A page until the first status has come. It stays when the server does not answer. */
import type { JSX } from "preact";
import { Head, Waiting } from "./parts.tsx";
import { status } from "./shell.tsx";

export function Loading(props: { title: string; cli: string; columns: readonly string[] }): JSX.Element {
  return (
    <>
      <Head title={props.title} basis="" cli={props.cli} about={status} />
      <Waiting columns={props.columns} about={status} />
    </>
  );
}
