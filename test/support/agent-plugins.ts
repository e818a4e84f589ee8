/**
 * Generates the agent plugins from the agent table, the product manifest and the skill. Agent Plugins 1.0, Claude Code,
 * Codex and Copilot share one folder. Antigravity gets a separate folder, because it rejects the other agents'
 * manifests.
 */
import fs from 'node:fs';
import { AGENTS } from '../../cli/agent-setup/agent-configs';
import { renderJsonConfig } from '../../cli/agent-setup/json-edit';

const SCHEMAS = 'https://agent-plugins.org/schemas/1.0.0';
const SKILL = 'skills/team-knowledge/SKILL.md';

interface Product {
  readonly name: string;
  readonly displayName: string;
  readonly version: string;
  readonly license: string;
}

const text = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;

/** Returns the file content that `ctx agent install` writes. */
function installed(agent: 'claude' | 'codex' | 'antigravity', file: string): string {
  const config = AGENTS[agent].files[file];
  if (config === undefined) throw new Error(`${agent} has no ${file}`);
  return renderJsonConfig(config);
}

/** Returns the content of every plugin file, keyed by repository path. */
export function agentPlugins(): Readonly<Record<string, string>> {
  const { name, displayName, version, license } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as Product;
  const description = 'Search and record decisions and learnings across the projects on your team.';
  const about = { name, version, description, license, keywords: ['decisions', 'knowledge', 'team'] };
  const server = { type: 'stdio', command: 'ctx', args: ['mcp'] };
  const start = (): object => {
    const command = `ctx agent --hook --format copilot 2>/dev/null || true`;
    return { type: 'command', command, timeoutSec: 10 };
  };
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
      ...{ name, owner: author, plugins: [{ name, source: './agent-plugin', description }] },
    }),
    'agent-plugin/plugin.json': text({ $schema: `${SCHEMAS}/plugin.schema.json`, ...about }),
    'agent-plugin/mcp.json': text({ $schema: `${SCHEMAS}/mcp.schema.json`, mcpServers: { ctx: server } }),
    'agent-plugin/com.github.copilot/hooks/hooks.json': text({ version: 1, hooks: { sessionStart: [start()] } }),
    'agent-plugin/.claude-plugin/plugin.json': text(about),
    'agent-plugin/.mcp.json': installed('claude', '.mcp.json'),
    // Claude Code and Codex look for hooks here. Only Codex needs and reads the Windows commands.
    'agent-plugin/hooks/hooks.json': installed('codex', '.codex/hooks.json'),
    'agent-plugin/.codex-plugin/plugin.json': text({
      ...{ ...about, author, skills: './skills/', mcpServers: './.mcp.json', interface: shown },
    }),
    'agent-plugin/antigravity/plugin.json': text({ name, version, description }),
    'agent-plugin/antigravity/mcp_config.json': installed('antigravity', '.agents/mcp_config.json'),
    'agent-plugin/antigravity/hooks.json': installed('antigravity', '.agents/hooks.json'),
    [`agent-plugin/antigravity/${SKILL}`]: fs.readFileSync(`agent-plugin/${SKILL}`, 'utf8'),
  };
}
