/**
 * Generates the agent plugins from the agent table, the product manifest and the skill. Claude Code, Codex and Copilot
 * share one folder. Antigravity gets a separate folder, because it rejects the other agents' manifests. So does Agent
 * Plugins 1.0, because Codex runs no hooks from a folder that has that manifest.
 */

import fs from 'node:fs';
import { AGENTS, SERVER_VARIABLES } from '../../core/client/agent-files/agent-configs';
import { renderJsonConfig } from '../../core/client/agent-files/json-edit';
import { DRAFT_SKILL, DRAFT_SKILL_NAME } from '../../core/integrations/agent/draft-procedure';

const SCHEMAS = 'https://agent-plugins.org/schemas/1.0.0';
const SKILL = 'skills/team-knowledge/SKILL.md';

interface Product {
  readonly name: string;
  readonly displayName: string;
  readonly version: string;
  readonly license: string;
}

const text = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;

/** Returns the file content that `ctx agent install` writes, without the approvals, which a plugin can't grant. */
function installed(agent: 'claude' | 'codex' | 'antigravity', file: string): string {
  const config = AGENTS[agent].files[file];
  if (config === undefined) throw new Error(`${agent} has no ${file}`);
  return renderJsonConfig({ ...config, values: config.values.filter(({ value }) => typeof value !== 'string') });
}

/** Returns the content of every plugin file, keyed by repository path. */
export function agentPlugins(): Readonly<Record<string, string>> {
  const { name, displayName, version, license } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as Product;
  const description = 'Search and record decisions and learnings across the projects on your team.';
  const about = { name, version, description, license, keywords: ['decisions', 'knowledge', 'team'] };
  const server = { command: 'ctx', args: ['mcp'] };
  const author = { name: displayName };
  /** The plugin's display metadata. Codex doesn't list a plugin without this metadata. */
  const shown = {
    displayName,
    shortDescription: description,
    longDescription:
      'Share decisions, learnings, conventions and tasks between projects. Entries are Markdown files in .context.',
    developerName: displayName,
    category: 'Productivity',
    capabilities: ['Read', 'Write'],
    defaultPrompt: ['What has my team decided about this?'],
  };
  return {
    '.claude-plugin/marketplace.json': text({
      name,
      description,
      owner: author,
      plugins: [{ name, source: './agent-plugin', description }],
    }),
    'agent-plugin/.claude-plugin/plugin.json': text({ ...about, author }),
    // Without `cwd`, Copilot starts the server in the plugin's folder. With it, Codex does, so Codex has its own file.
    'agent-plugin/.mcp.json': text({ mcpServers: { ctx: { ...server, cwd: '.' } } }),
    'agent-plugin/hooks/hooks.json': installed('claude', '.claude/settings.json'),
    'agent-plugin/.codex-plugin/plugin.json': text({
      ...about,
      author,
      skills: './skills/',
      mcpServers: './codex/mcp.json',
      hooks: './codex/hooks.json',
      interface: shown,
    }),
    'agent-plugin/codex/mcp.json': text({ mcpServers: { ctx: { ...server, env_vars: SERVER_VARIABLES } } }),
    'agent-plugin/codex/hooks.json': installed('codex', '.codex/hooks.json'),
    'agent-plugin/portable/plugin.json': text({ $schema: `${SCHEMAS}/plugin.schema.json`, ...about }),
    'agent-plugin/portable/mcp.json': text({
      $schema: `${SCHEMAS}/mcp.schema.json`,
      mcpServers: { ctx: { type: 'stdio', ...server } },
    }),
    [`agent-plugin/portable/${SKILL}`]: fs.readFileSync(`agent-plugin/${SKILL}`, 'utf8'),
    'agent-plugin/antigravity/plugin.json': text({ name, version, description }),
    'agent-plugin/antigravity/mcp_config.json': installed('antigravity', '.agents/mcp_config.json'),
    'agent-plugin/antigravity/hooks.json': installed('antigravity', '.agents/hooks.json'),
    ...Object.fromEntries(
      ['', 'portable/', 'antigravity/'].map((plugin) => [
        `agent-plugin/${plugin}skills/${DRAFT_SKILL_NAME}/SKILL.md`,
        DRAFT_SKILL,
      ]),
    ),
    [`agent-plugin/antigravity/${SKILL}`]: fs.readFileSync(`agent-plugin/${SKILL}`, 'utf8'),
  };
}
