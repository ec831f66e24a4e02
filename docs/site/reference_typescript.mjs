// SPDX-License-Identifier: BSL-1.0
// Prints the API for JavaScript as JSON, in the form of reference_model.py. TypeScript's compiler reads the declarations of each entry point of
// the package, and the declarations that these import.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { posix } from "node:path";

/** @import TS from "../../tests/node_modules/typescript/lib/typescript.js" */
/** @typedef {{ name: string, declaration: string, description: string, members: Entry[] }} Entry */

/** Unlike `import`, this looks in NODE_PATH. @type {typeof TS} */
const ts = createRequire(import.meta.url)("typescript");
const folder = "bindings/js";

/** @param {TS.Node} node */
function description_of(node) {
  const comment = ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc).at(-1)?.comment;
  return ts.getTextOfJSDocComment(comment) ?? "";
}

/** @param {string} text */
const tidy = (text) => text.replace(/^(export|declare) /, "").replace(/;$/, "");

/** The overloads of a function become one entry. @param {Entry[]} entries */
function joined(entries) {
  /** @type {Map<string, Entry>} */
  const by_name = new Map();
  for (const each of entries) {
    const first = by_name.get(each.name);
    if (!first) by_name.set(each.name, each);
    else Object.assign(first, { declaration: `${first.declaration}\n${each.declaration}`, description: `${first.description}\n\n${each.description}`.trim() });
  }
  return [...by_name.values()];
}

/** @param {string} owner @param {readonly (TS.TypeElement | TS.ClassElement)[]} members @returns {Entry[]} */
function members_of(owner, members, suffix = "") {
  return joined(members.filter((each) => !(ts.getCombinedModifierFlags(each) & ts.ModifierFlags.Private)).map((each) => (
    { name: `${owner}.${each.name?.getText() ?? "constructor"}${suffix}`, declaration: tidy(each.getText()), description: description_of(each), members: [] })));
}

/** The members of the type literals within a node, without those that only hold further ones. @param {TS.Node} node @returns {TS.TypeElement[]} */
function leaves_in(node) {
  if (!ts.isTypeLiteralNode(node)) return node.getChildren().flatMap(leaves_in);
  return node.members.flatMap((each) => ts.isPropertySignature(each) && each.type && ts.isTypeLiteralNode(each.type) ? leaves_in(each.type) : [each]);
}

/** An interface that extends `Emits<{ ... }>` has the members of that argument as its evenTS. @param {TS.InterfaceDeclaration | TS.ClassDeclaration} node */
function type_entry(node) {
  const name = node.name?.text ?? "default", bases = node.heritageClauses?.flatMap((clause) => [...clause.types]) ?? [];
  const emits = bases.find((each) => each.expression.getText() === "Emits");
  const parameters = node.typeParameters ? `<${node.typeParameters.map((each) => each.getText()).join(", ")}>` : "";
  const extended = bases.length ? ` extends ${bases.map((each) => each === emits ? "Emits<…>" : each.getText()).join(", ")}` : "";
  return {
    name,
    declaration: `${ts.isClassDeclaration(node) ? "class" : "interface"} ${name}${parameters}${extended}`,
    description: description_of(node),
    members: [...members_of(name, node.members), ...members_of(name, emits ? leaves_in(emits) : [], " event")],
  };
}

/** @param {TS.Statement} node @returns {Entry[]} */
function entries_of(node) {
  const entry = (/** @type {string} */ name, declaration = tidy(node.getText()), /** @type {Entry[]} */ members = []) => (
    { name, declaration, description: description_of(node), members });
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return [];
  if (ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node)) return [type_entry(node)];
  if (ts.isFunctionDeclaration(node) || ts.isTypeAliasDeclaration(node)) return [entry(node.name?.text ?? "default")];
  if (ts.isVariableStatement(node)) return node.declarationList.declarations.map((each) => entry(each.name.getText(), `const ${each.getText()}`));
  // What the module adds to the interfaces of another package.
  if (ts.isModuleDeclaration(node) && node.body && ts.isModuleBlock(node.body)) {
    return node.body.statements.filter(ts.isInterfaceDeclaration).map((each) => (
      { ...type_entry(each), members: members_of(each.name.text, leaves_in(each)) }));
  }
  throw new Error(`${node.getSourceFile().fileName}: the reference cannot show a ${ts.SyntaxKind[node.kind]}`);
}

/** The titles of the pages, by the names of their files. @type {Map<string, string>} */
const titles = new Map();
for (const [path, target] of Object.entries(JSON.parse(readFileSync(`${folder}/package.json`, "utf8")).exports)) {
  const name = /^\.\/(\w+)\.(js|d\.ts)$/.exec(target.types ?? target)?.[1];
  if (name) titles.set(name, posix.join("hearsay", path));
  else if (!/\.(json|wasm)$/.test(path)) throw new Error(`the entry point ${path} has no declarations`);
}

const pages = [];
for (const [name, title] of titles) {  // also visits the files that the loop adds
  const source = `${folder}/${name}.d.ts`, text = readFileSync(source, "utf8");
  const file = ts.createSourceFile(source, text, ts.ScriptTarget.Latest, true);
  /** @type {Record<string, string>} */
  const imports = {};
  const exported = [];
  for (const each of file.statements) {
    if (!ts.isImportDeclaration(each) && !ts.isExportDeclaration(each)) continue;
    const from = /^"\.\/(\w+)\.js"$/.exec(each.moduleSpecifier?.getText() ?? "")?.[1];
    const names = ts.isImportDeclaration(each) ? each.importClause?.namedBindings : each.exportClause;
    if (!from) continue;
    if (!titles.has(from)) titles.set(from, `${from}.d.ts`);
    for (const { name } of names && "elements" in names ? names.elements : []) {
      imports[name.text] = `js/${from}`;
      if (ts.isExportDeclaration(each)) exported.push(`\`${name.text}\``);
    }
  }
  // The comment below the license describes the module.
  const about = /^.*\n((?:\/\/.*\n)*)/.exec(text)?.[1].replace(/^\/\/ ?/gm, "") ?? "";
  const description = about + (exported.length ? `\nThe module also exports the types ${exported.join(", ")}.` : "");
  pages.push({ name: `js/${name}`, title, sources: [source], description, imports, entries: joined(file.statements.flatMap(entries_of)) });
}
console.log(JSON.stringify(pages));
