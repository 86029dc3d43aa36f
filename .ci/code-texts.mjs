/** Finds the error codes in TypeScript sources, each with the sentences and next steps that are printed with it. */
import ts from "typescript";

const codeForm = /^[A-Z][A-Z_]{3,}$/u;
const lineForm = /^([A-Z]+(?:_[A-Z]+)+):? (.+?)(?: Value: .*?)?(?: Next: (.*))?$/su;
const unknown = "…";

/** `{ code, message, next, path }` for each refusal; `…` stands for what is known only at run time. */
export function codeTexts(sources) {
  const files = sources.map(({ path, text }) => ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true));
  const isExported = ({ modifiers }) => modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword);
  const exported = new Map(files.flatMap(({ statements }) => statements.filter(isExported).flatMap(declarationsOf)));
  const found = [];
  const visit = (node) => {
    for (const text of [...refusalsOf(fieldsOf(node, exported), exported), ...linesOf(node, exported)])
      found.push({ ...text, path: node.getSourceFile().fileName });
    ts.forEachChild(node, visit);
  };
  files.forEach(visit);
  return found;
}

function declarationsOf(statement) {
  if (ts.isFunctionDeclaration(statement)) return [[statement.name?.text, statement]];
  if (!ts.isVariableStatement(statement)) return [];
  return statement.declarationList.declarations.map(({ name, initializer }) => [name.getText(), initializer]);
}

/** The value or function behind a name; undefined for a parameter. */
function definitionOf(name, exported) {
  for (let scope = name.parent; scope !== undefined; scope = scope.parent) {
    if (scope.parameters?.some((parameter) => parameter.name.getText() === name.text)) return undefined;
    const local = scope.statements?.flatMap(declarationsOf).find(([declared]) => declared === name.text);
    if (local !== undefined) return local[1];
  }
  const imports = name.getSourceFile().statements.flatMap((each) => each.importClause?.namedBindings?.elements ?? []);
  return imports.some((each) => each.name.text === name.text) ? exported.get(name.text) : undefined;
}

/** The properties of an object, or the arguments of a call that names a code, by name. */
function fieldsOf(node, exported) {
  if (ts.isObjectLiteralExpression(node)) {
    return Object.fromEntries(node.properties.map(({ name, initializer }) => [name?.getText(), initializer ?? name]));
  }
  if (!ts.isCallExpression(node) || !ts.isIdentifier(node.expression)) return {};
  if (!node.arguments.some(({ text = "" }) => text === "code" || codeForm.test(text))) return {};
  const names = definitionOf(node.expression, exported)?.parameters?.map(({ name }) => name.getText()) ?? [];
  const inObjects = node.arguments.filter(ts.isObjectLiteralExpression).map((each) => fieldsOf(each, exported));
  const named = Object.fromEntries(names.map((name, at) => [name, node.arguments[at]]));
  return Object.assign({ message: node.arguments[names.indexOf("code") + 1] }, ...inObjects, named);
}

function refusalsOf(fields, exported) {
  const codes = textsOf(fields.code, exported, {}).filter(({ text }) => codeForm.test(text));
  return codes.flatMap((code) =>
    textsOf(fields.message, exported, code.branches).map((message) => {
      const steps = textsOf(fields.next, exported, message.branches).map(({ text }) => text);
      return { code: code.text, message: message.text, next: steps.filter(hasWords).join("; or ") };
    }),
  );
}

/** Refusals that are written as one line, beginning with their code. */
function linesOf(node, exported) {
  const start = ts.isTemplateExpression(node) ? node.head.text : ts.isStringLiteralLike(node) ? node.text : "";
  if (!lineForm.test(`${start}${unknown}`)) return [];
  const [, code, message, next = ""] = lineForm.exec(textsOf(node, exported, {})[0].text) ?? [];
  return code === undefined ? [] : [{ code, message: message.trim(), next: hasWords(next) ? next.trim() : "" }];
}

/** The texts that an expression can have. `branches` keeps a code with the sentence of the same condition. */
function textsOf(node, exported, branches) {
  const only = (text) => [{ text, branches }];
  const part = (inner) => {
    const texts = textsOf(inner, exported, branches);
    return texts.length === 1 ? texts[0].text : unknown;
  };
  if (node === undefined) return only(unknown);
  if (ts.isStringLiteralLike(node) || ts.isNumericLiteral(node)) return only(node.text);
  if (ts.isIdentifier(node)) return textsOf(definitionOf(node, exported), exported, branches);
  if (ts.isParenthesizedExpression(node)) return textsOf(node.expression, exported, branches);
  if (ts.isPropertyAccessExpression(node) && ts.isIdentifier(node.expression)) {
    const defined = definitionOf(node.expression, exported);
    const object = defined !== undefined && ts.isAsExpression(defined) ? defined.expression : defined;
    const fields = object !== undefined && ts.isObjectLiteralExpression(object) ? fieldsOf(object, exported) : {};
    return textsOf(fields[node.name.text], exported, branches);
  }
  if (ts.isTemplateExpression(node)) {
    return only(node.head.text + node.templateSpans.map((span) => part(span.expression) + span.literal.text).join(""));
  }
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken) {
    const joined = part(node.left) + part(node.right);
    return only(hasWords(joined) ? joined : unknown);
  }
  if (!ts.isConditionalExpression(node)) return only(unknown);
  const condition = node.condition.getText();
  const sides = Object.hasOwn(branches, condition) ? [branches[condition]] : ["whenTrue", "whenFalse"];
  return sides.flatMap((side) => textsOf(node[side], exported, { ...branches, [condition]: side }));
}

/** Whether a text says anything beside what is filled in. */
export function hasWords(text) {
  return /[a-z]{2}/u.test(text);
}
