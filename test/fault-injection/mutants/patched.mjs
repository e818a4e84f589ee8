// Applies mutations while esbuild bundles the source. The files on disk are not changed.

import fs from 'node:fs';
import path from 'node:path';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

const FOLDERS = ['core', 'hub', 'cli', 'extension'];

let texts;
/** Every source file's text, by path. */
function sources() {
  texts ??= new Map(
    FOLDERS.flatMap((folder) => fs.readdirSync(folder, { recursive: true }).map((file) => path.join(folder, file)))
      .filter((file) => file.endsWith('.ts'))
      .map((file) => [file.split(path.sep).join('/'), fs.readFileSync(file, 'utf8')]),
  );
  return texts;
}

const named = [
  ts.isFunctionDeclaration,
  ts.isMethodDeclaration,
  ts.isGetAccessorDeclaration,
  ts.isVariableDeclaration,
  ts.isPropertyDeclaration,
];

let compiler;
const parsed = new Map();
function treeOf(file, text) {
  compiler ??= new API();
  if (!parsed.has(file)) parsed.set(file, compiler.createSourceFile(path.resolve(file), text).sourceFile);
  return parsed.get(file);
}

/**
 * Returns the source ranges of all functions, methods and constants with the given name. A name of the form
 * `Class.method` matches only in that class.
 */
function declarationsOf(name, file, text) {
  const [member, owner] = name.split('.').reverse();
  const found = [];
  const visit = (node, className) => {
    const declaredName = named.some((is) => is(node)) ? node.name?.getText() : undefined;
    const own = ts.isConstructorDeclaration(node) ? 'constructor' : declaredName;
    if (own === member && (owner === undefined || owner === className)) found.push([node.getStart(), node.end]);
    node.forEachChild((child) => visit(child, ts.isClassDeclaration(node) ? node.name?.text : className));
  };
  visit(treeOf(file, text));
  return found;
}

/**
 * Locates an edit `[function, text, replacement]`.
 * @throws unless there is exactly one match
 */
function placeOf([name, find]) {
  const member = name.split('.').at(-1);
  const places = new Set();
  for (const [file, text] of sources()) {
    if (!text.includes(find) || !text.includes(member)) continue;
    for (const [start, end] of declarationsOf(name, file, text)) {
      for (let at = text.indexOf(find, start); at !== -1 && at + find.length <= end; at = text.indexOf(find, at + 1))
        places.add(`${at} ${file}`);
    }
  }
  if (places.size !== 1) throw new Error(`${JSON.stringify(find)} is ${places.size} times in ${name}, not once`);
  const [at, file] = [...places][0].split(' ');
  return { at: Number(at), file };
}

/** Applies the edits, and returns the new text of each affected file by path. */
export function edited(edits) {
  const files = new Map();
  const placed = edits.map((edit) => ({ ...placeOf(edit), find: edit[1], replace: edit[2] }));
  // Apply edits from last to first, so that the remaining offsets stay valid.
  for (const { file, at, find, replace } of placed.sort((a, b) => b.at - a.at)) {
    const text = files.get(file) ?? sources().get(file);
    files.set(file, text.slice(0, at) + replace + text.slice(at + find.length));
  }
  return files;
}

/** Returns an esbuild plugin that applies the edits. */
export function patched(edits) {
  const files = edited(edits);
  return {
    name: 'patched',
    setup(build) {
      build.onLoad({ filter: /\.ts$/ }, ({ path: full }) => {
        const contents = files.get(path.relative(process.cwd(), full).split(path.sep).join('/'));
        return contents === undefined ? undefined : { contents, loader: 'ts' };
      });
    },
  };
}
