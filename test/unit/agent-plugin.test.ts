/** The agent plugins are generated from one source and follow each agent's format. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { agentPlugins } from '../support/agent-plugins';

const SCHEMAS = 'https://agent-plugins.org/schemas/1.0.0';
const json = (file: string): unknown => JSON.parse(fs.readFileSync(file, 'utf8'));

const about = {
  name: z.string().regex(/^(?!.*(?:--|\.\.))[a-z0-9](?:[a-z0-9.-]{0,62}[a-z0-9])?$/),
  version: z.string(),
  description: z.string(),
};
const labels = { license: z.string(), keywords: z.array(z.string()) };
const command = z.strictObject({ command: z.string().min(1), args: z.array(z.string()) });
const handler = z.strictObject({
  type: z.literal('command'),
  command: z.string().min(1),
  timeout: z.int().positive().optional(),
});
const groups = (hookSchema: z.ZodType): z.ZodType =>
  z.array(z.strictObject({ hooks: z.array(hookSchema).min(1) })).min(1);
const EVENTS = z.enum(['SessionStart', 'UserPromptSubmit', 'SubagentStart', 'PreCompact', 'Stop']);
const author = z.strictObject({ name: z.string() });

/**
 * The manifest schemas, which are strict because agents reject or ignore unknown fields. Every path in a manifest must
 * point to a file in the plugin.
 */
const MANIFESTS: Readonly<Record<string, z.ZodType>> = {
  'portable/plugin.json': z.strictObject({ $schema: z.literal(`${SCHEMAS}/plugin.schema.json`), ...about, ...labels }),
  'portable/mcp.json': z.strictObject({
    $schema: z.literal(`${SCHEMAS}/mcp.schema.json`),
    mcpServers: z.record(z.string(), command.extend({ type: z.literal('stdio') })),
  }),
  '.claude-plugin/plugin.json': z.strictObject({ ...about, ...labels, author }),
  '.mcp.json': z.strictObject({ mcpServers: z.record(z.string(), command.extend({ cwd: z.literal('.') })) }),
  'hooks/hooks.json': z.strictObject({ hooks: z.record(EVENTS, groups(handler)) }),
  'codex/mcp.json': z.strictObject({
    mcpServers: z.record(z.string(), command.extend({ env_vars: z.array(z.string()) })),
  }),
  'codex/hooks.json': z.strictObject({
    hooks: z.partialRecord(EVENTS, groups(handler.extend({ commandWindows: z.string().min(1) }))),
  }),
  '.codex-plugin/plugin.json': z.strictObject({
    ...about,
    ...labels,
    author,
    skills: z.string(),
    mcpServers: z.string(),
    hooks: z.string(),
    interface: z.strictObject({
      displayName: z.string(),
      shortDescription: z.string(),
      longDescription: z.string(),
      developerName: z.string(),
      category: z.string(),
      capabilities: z.array(z.string()).min(1),
      defaultPrompt: z.array(z.string().max(128)).min(1).max(3),
    }),
  }),
  'antigravity/plugin.json': z.strictObject(about),
  'antigravity/mcp_config.json': z.strictObject({ mcpServers: z.record(z.string(), command) }),
  'antigravity/hooks.json': z.record(z.string(), z.strictObject({ SessionStart: z.array(handler) })),
};

describe('the agent plugins', () => {
  it('match the agent table, the product manifest and the skill', () => {
    for (const [file, text] of Object.entries(agentPlugins())) {
      // Run with CTX_KEEP=1 to regenerate the files.
      if (process.env['CTX_KEEP'] === '1') {
        fs.mkdirSync(path.dirname(file), { recursive: true });
        fs.writeFileSync(file, text);
      }
      if (file.endsWith('.json')) assert.deepEqual(json(file), JSON.parse(text), file);
      else assert.equal(fs.readFileSync(file, 'utf8'), text, file);
    }
  });

  for (const [name, schema] of Object.entries(MANIFESTS)) {
    it(`${name} matches its agent's schema`, () => {
      const file = path.join('agent-plugin', name);
      schema.parse(json(file));
      for (const [, place = ''] of fs.readFileSync(file, 'utf8').matchAll(/"(\.\/[^"]*)"/g)) {
        assert.ok(fs.existsSync(path.join('agent-plugin', place)), place);
      }
    });
  }

  it('have skills that are named after their folders and describe when to use them', () => {
    const root = 'agent-plugin/skills';
    const names = fs.readdirSync(root);
    assert.ok(names.length > 0);
    for (const name of names) {
      const text = fs.readFileSync(path.join(root, name, 'SKILL.md'), 'utf8');
      const [, head = '', body = ''] = /^---\n([\s\S]*?)\n---\n([\s\S]+)$/.exec(text) ?? [];
      const fields = new Map(head.split('\n').map((line) => line.split(/: (.*)/, 2) as [string, string]));
      assert.equal(fields.get('name'), name);
      assert.match(name, /^[a-z0-9]+(?:-[a-z0-9]+)*$/);
      const description = fields.get('description') ?? '';
      assert.ok(description.length > 0 && description.length <= 1024 && !/: |#/.test(description), 'plain YAML');
      assert.match(body, /search_team_knowledge|ctx rules --draft/);
    }
  });
});
