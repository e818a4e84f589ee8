// Fills the parts of the manual that the code already knows: each `<!-- generated: name -->` up to `<!-- end -->`. Needs a
// build. With --check, it changes nothing, and fails if a page is out of date.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import readline from 'node:readline';
import { compileFunction } from 'node:vm';
import { buildSync } from 'esbuild';

/** The part of JSON Schema that tool arguments and VS Code settings use. */
interface Schema {
  readonly type?: string;
  readonly enum?: readonly string[];
  readonly format?: string;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly maxItems?: number;
  readonly description?: string;
  readonly markdownDescription?: string;
  readonly scope?: string;
}

interface Tool {
  readonly name: string;
  readonly description: string;
  readonly inputSchema: { readonly properties: Record<string, Schema>; readonly required?: readonly string[] };
}

const ROOT = path.resolve(import.meta.dirname, '../..');
const PAGES = [
  'docs/reference/mcp-tools.md',
  'docs/reference/settings.md',
  ...fs.globSync('docs/reference/protocol/*.md', { cwd: ROOT }),
];
const SECTION = /^<!-- generated: (\S+) -->\n[^]*?^<!-- end -->$/gm;

const formatNumber = (value: number): string => value.toLocaleString('en-US');

function listLimits(schema: Schema): string[] {
  const limits = [schema.enum?.map((value) => `\`${value}\``).join(', ') ?? schema.format ?? schema.type ?? 'any'];
  if (schema.maxLength !== undefined) limits.push(`up to ${formatNumber(schema.maxLength)} characters`);
  if (schema.maxItems !== undefined) limits.push(`up to ${schema.maxItems} items`);
  if (schema.maximum !== undefined && schema.maximum < Number.MAX_SAFE_INTEGER)
    limits.push(`${formatNumber(schema.minimum ?? 0)} to ${formatNumber(schema.maximum)}`);
  if (typeof schema.default === 'number' || typeof schema.default === 'boolean')
    limits.push(`default \`${schema.default}\``);
  return limits;
}

function formatItem(name: string, facts: readonly string[], description: string | undefined): string {
  const item = `- \`${name}\` (${facts.join('; ')})`;
  return description === undefined ? item : `${item}: ${description}`;
}

function formatTool({ description, inputSchema }: Tool): string {
  const items: string[] = [];
  for (const [name, schema] of Object.entries(inputSchema.properties)) {
    const facts = listLimits(schema);
    if (inputSchema.required?.includes(name) === true) facts.unshift('required');
    items.push(formatItem(name, facts, schema.description));
  }
  const quotation = description.replaceAll(/^(?=.)/gm, '> ').replaceAll(/^$/gm, '>');
  return `${quotation}\n\n${items.join('\n')}`;
}

/** Asks the built server in an empty project, so that the page has what agents get. */
async function listTools(): Promise<readonly Tool[]> {
  using project = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'ctx-docs-'));
  fs.mkdirSync(path.join(project.path, '.context'));
  const params = { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'docs', version: '1' } };
  const requests = [
    { id: 1, method: 'initialize', params },
    { id: 2, method: 'tools/list' },
  ];
  const server = spawn(process.execPath, [path.join(ROOT, 'dist/ctx.js'), 'mcp'], {
    cwd: project.path,
    env: { ...process.env, CTX_HOME: path.join(project.path, 'home') },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  for (const request of requests) server.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...request })}\n`);

  for await (const line of readline.createInterface(server.stdout)) {
    const response = JSON.parse(line) as { id?: number; result: { tools: Tool[] } };
    if (response.id !== 2) continue;
    server.stdin.end();
    await once(server, 'exit');
    return response.result.tools;
  }
  throw new Error('"ctx mcp" exited without listing its tools.');
}

function formatSettings(): string {
  const manifest = JSON.parse(fs.readFileSync(path.join(ROOT, 'package.json'), 'utf8')) as {
    contributes: { configuration: { properties: Record<string, Schema> }[] };
  };
  const items: string[] = [];
  for (const { properties } of manifest.contributes.configuration) {
    for (const [name, schema] of Object.entries(properties)) {
      const facts = listLimits(schema);
      if (schema.scope === 'window') facts.push('can differ per workspace');
      items.push(formatItem(name, facts, schema.markdownDescription ?? schema.description));
    }
  }
  return items.join('\n');
}

function loadProtocolSections(): Record<string, string> {
  const { outputFiles } = buildSync({
    entryPoints: [path.join(import.meta.dirname, 'protocol-sections.mts')],
    bundle: true,
    platform: 'node',
    packages: 'external',
    write: false,
  });
  const bundle = { exports: {} as typeof import('./protocol-sections.mts') };
  compileFunction(outputFiles[0]?.text ?? '', ['module', 'require'])(bundle, createRequire(import.meta.url));
  return bundle.exports.PROTOCOL_SECTIONS;
}

const sections = new Map(Object.entries({ settings: formatSettings(), ...loadProtocolSections() }));
for (const tool of await listTools()) sections.set(tool.name, formatTool(tool));

function fillSection(_: string, name: string): string {
  const text = sections.get(name);
  if (text === undefined) throw new Error(`Nothing generates the section "${name}", or it is there twice.`);
  sections.delete(name);
  return `<!-- generated: ${name} -->\n\n${text}\n\n<!-- end -->`;
}

for (const page of PAGES) {
  const file = path.join(ROOT, page);
  const oldText = fs.readFileSync(file, 'utf8').replaceAll('\r\n', '\n');
  const newText = oldText.replaceAll(SECTION, fillSection);
  if (newText === oldText) continue;
  if (process.argv.includes('--check')) throw new Error(`${page} is out of date. Run "npm run docs".`);
  fs.writeFileSync(file, newText);
}
if (sections.size > 0) throw new Error(`The manual has no section for: ${[...sections.keys()].join(', ')}.`);
