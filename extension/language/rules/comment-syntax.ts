/** Chooses the comment syntax for a line of a file, so that a quick fix can insert a `ctx-ignore` comment there. */

import { Position } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';

export type CommentSyntax = readonly [open: string, close?: string];

/** Each syntax with the language IDs, file extensions and file names that use it. */
const LANGUAGES: readonly (readonly [CommentSyntax, string])[] = [
  [
    ['//'],
    `c h cpp cc cxx hpp cuda-cpp csharp cs dart fsharp fs go gomod groovy gradle jenkinsfile java javascript js mjs cjs
     javascriptreact jsx typescript ts mts cts typescriptreact tsx jsonc json5 jsonnet kotlin kt kts less scss sass
     objective-c objective-cpp objc php prisma proto rust rs scala solidity sol swift zig`,
  ],
  [
    ['#'],
    `awk bash sh zsh fish shellscript bazel bzl starlark cmake coffeescript conf dockerfile containerfile dockercompose
     dotenv env editorconfig elixir ex exs gemfile gitattributes gitignore dockerignore ignore codeowners graphql gql hcl
     tf tfvars terraform julia jl justfile make makefile mk nginx nim nix perl pl powershell ps1 properties
     pip-requirements python py pyi r ruby rb rakefile toml yaml yml github-actions-workflow`,
  ],
  [['--'], 'ada elm haskell hs lua sql mysql pgsql plsql postgres psql vhdl'],
  [[';'], 'asm clojure clj cljs el ini lisp racket scheme'],
  [['%'], 'erlang erl latex tex matlab'],
  [["'"], 'vb vbs'],
  [['"'], 'vim'],
  [['REM'], 'bat cmd dosbatch'],
  [['/*', '*/'], 'css postcss'],
  [['<!--', '-->'], 'html htm markdown md mdc svelte svg vue xml xsl xaml csproj'],
  [['{/*', '*/}'], 'mdx'],
  [['{#', '#}'], 'jinja j2 njk twig'],
  [['{{!--', '--}}'], 'handlebars hbs'],
  [['<%#', '%>'], 'erb ejs'],
];

const SYNTAXES = new Map(LANGUAGES.flatMap(([syntax, names]) => names.split(/\s+/).map((name) => [name, syntax])));
const JSX_LANGUAGES = ['javascriptreact', 'typescriptreact', 'jsx', 'tsx'];

/** Whether the text ends between JSX tags, where `//` would be displayed on the page. */
function endsInJsxChildren(before: string, line: string): boolean {
  const textBefore = before.trimEnd();
  const lineStart = line.trimStart();
  if (textBefore.endsWith('>') && !textBefore.endsWith('=>')) return !lineStart.startsWith(')');
  return lineStart.startsWith('</') || (textBefore.endsWith('}') && /^[<{]/.test(lineStart));
}

/**
 * Returns the syntax of a comment that is inserted above a zero-based line.
 * @returns undefined if the language is unknown or, like JSON, has no comments
 */
export function findCommentSyntax(document: TextDocument, line: number): CommentSyntax | undefined {
  const nameParts = (document.uri.split('/').at(-1) ?? '').toLowerCase().split('.');
  const extension = nameParts.at(-1) ?? '';
  const language = [document.languageId, extension].find((name) => SYNTAXES.has(name));
  const syntax = SYNTAXES.get(language ?? '');
  const text = document.getText();
  const start = document.offsetAt(Position.create(line, 0));
  const before = text.slice(0, start);
  if (JSX_LANGUAGES.includes(language ?? '') && endsInJsxChildren(before, text.slice(start, start + 200))) {
    return SYNTAXES.get('mdx');
  }
  if (!['html', 'htm', 'vue', 'svelte'].includes(language ?? '')) return syntax;
  const isInside = (tag: string): boolean => before.lastIndexOf(`<${tag}`) > before.lastIndexOf(`</${tag}`);
  if (isInside('script')) return SYNTAXES.get('js');
  return isInside('style') ? SYNTAXES.get('css') : syntax;
}
