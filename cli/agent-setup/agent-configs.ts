/** Each supported AI agent's configuration files and formats. To support another agent, add a row to the table. */
import { type ConfigValue, ANY_ELEMENT } from './config-edit';

export interface AgentConfigFile {
  /**
   * The file's format, which defaults to JSON with comments. A comment in the file is an error if the format is
   * `strict`, and a warning if it is `plain`.
   */
  readonly format?: 'strict' | 'plain' | 'toml' | 'yaml' | 'script';
  readonly values: readonly ConfigValue[];
  /** The fields that a newly created file must contain. */
  readonly frame?: Readonly<Record<string, unknown>>;
}

export interface Agent {
  readonly title: string;
  /**
   * Paths that indicate the agent is in use (`~/` is the home directory). An agent with no paths isn't auto-detected.
   */
  readonly signs: readonly string[];
  readonly files: Readonly<Record<string, AgentConfigFile>>;
  /** Instruction files, in lookup order. The first existing file is used; if none exists, the last is created. */
  readonly reads: readonly string[];
  /** Whether the agent runs hooks in the user's login shell, which may have a different PATH. */
  readonly hasLoginShell?: true;
  /** Any manual step the user must take after installation. */
  readonly note?: string;
}

/** The MCP server definition. It contains no machine-specific paths, because project files are committed. */
const SERVER = { command: 'ctx', args: ['mcp'] };
const PLAIN_HOOK = 'ctx agent --hook';
/** Matches any ctx hook command, with or without a leading path. */
export const HOOK_PATTERN = /ctx\S* agent --hook/;
const PROMPT_HOOK = `${PLAIN_HOOK} --prompt`;

/**
 * Suppresses a hook's errors on machines where `ctx` isn't installed. Avoid changing this command, because agents ask
 * the user to approve a hook again whenever it changes.
 */
const quiet = (command: string): string => `${command} 2>/dev/null || true`;

const server = (key = 'mcpServers', value: object = SERVER): ConfigValue => ({ path: [key, 'ctx'], value });

/** Builds a session start hook in Claude Code's format, which several other agents also use. */
const atStart = (event: string, more: object = {}): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT, 'hooks', ANY_ELEMENT],
  value: { type: 'command', command: quiet(PLAIN_HOOK), ...more },
  earlier: { type: 'command', command: PLAIN_HOOK },
});
const onPrompt = (event: string, more: object): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT, 'hooks', ANY_ELEMENT],
  value: { type: 'command', command: quiet(PROMPT_HOOK), ...more },
});

/** Builds a hooks file in the format used by Cursor and GitHub Copilot. */
const flatHooks = (format: string, more: object = {}): AgentConfigFile => ({
  frame: { version: 1 },
  values: [
    {
      path: ['hooks', 'sessionStart', ANY_ELEMENT],
      value: { ...more, command: quiet(`${PLAIN_HOOK} --format ${format}`) },
    },
  ],
});

const ofProject = (file: string, key?: string, value?: object): Agent['files'] => ({
  [file]: { values: [server(key, value)] },
});

/**
 * Copilot and Devin also read Claude Code's hooks, so giving them their own hook files would inject the context twice.
 */
const CLAUDE_HOOKS: Agent['files'] = {
  '.claude/settings.json': {
    format: 'plain',
    values: [atStart('SessionStart'), onPrompt('UserPromptSubmit', { timeout: 5 })],
  },
};
const CLAUDE_FILES = { ...ofProject('.mcp.json'), ...CLAUDE_HOOKS };

const TABLE = {
  claude: {
    title: 'Claude Code',
    signs: ['.claude', '.mcp.json', 'CLAUDE.md', 'CLAUDE.local.md', '~/.claude', '~/.claude.json'],
    files: CLAUDE_FILES,
    reads: ['CLAUDE.md', '.claude/CLAUDE.md', 'AGENTS.md'],
  },
  copilot: {
    title: 'GitHub Copilot',
    signs: ['.github/copilot-instructions.md', '.github/hooks', '.vscode/mcp.json', '~/.copilot'],
    files: CLAUDE_FILES,
  },
  cursor: {
    title: 'Cursor',
    signs: ['.cursor', '.cursorrules', '~/.cursor'],
    files: { ...ofProject('.cursor/mcp.json'), '.cursor/hooks.json': flatHooks('cursor') },
  },
  codex: {
    title: 'Codex',
    signs: ['.codex', '~/.codex'],
    files: {
      '.codex/config.toml': { format: 'toml', values: [server('mcp_servers')] },
      '.codex/hooks.json': {
        values: [
          atStart('SessionStart', { commandWindows: PLAIN_HOOK }),
          onPrompt('UserPromptSubmit', { commandWindows: PROMPT_HOOK, timeout: 5 }),
        ],
      },
    },
    hasLoginShell: true,
    note: 'Codex skips a hook until you approve it with /hooks.',
  },
  antigravity: {
    title: 'Antigravity',
    signs: [
      ...['.agents/hooks.json', '.agents/mcp_config.json'],
      ...['~/.gemini/antigravity', '~/.gemini/antigravity-cli', '~/.gemini/config'],
    ],
    files: {
      '.agents/mcp_config.json': { format: 'strict', values: [server()] },
      '.agents/hooks.json': {
        format: 'strict',
        values: [
          {
            path: ['ctx', 'SessionStart', ANY_ELEMENT],
            value: { type: 'command', command: quiet(`${PLAIN_HOOK} --format antigravity`), timeout: 10 },
          },
        ],
      },
    },
  },
  gemini: {
    title: 'Gemini CLI',
    signs: ['.gemini/settings.json', 'GEMINI.md', '~/.gemini/settings.json'],
    files: {
      '.gemini/settings.json': {
        values: [server(), atStart('SessionStart', { timeout: 10_000 }), onPrompt('BeforeAgent', { timeout: 5_000 })],
      },
    },
    reads: ['GEMINI.md'],
  },
  zed: {
    title: 'Zed',
    signs: ['~/.config/zed'],
    files: ofProject('~/.config/zed/settings.json', 'context_servers'),
    reads: [
      ...['.rules', '.cursorrules', '.windsurfrules', '.clinerules', '.github/copilot-instructions.md', 'AGENT.md'],
      'AGENTS.md',
    ],
  },

  vscode: {
    title: 'VS Code without the ctx Hub extension',
    files: ofProject('.vscode/mcp.json', 'servers', { type: 'stdio', ...SERVER }),
  },
  'copilot-cloud': {
    title: 'GitHub Copilot cloud agent',
    files: {
      'GitHub repository settings > Copilot > MCP servers': {
        values: [server('mcpServers', { type: 'local', ...SERVER, tools: ['*'] })],
      },
      '.github/hooks/ctx.json': flatHooks('copilot', { type: 'command' }),
    },
    note: 'Install ctx in .github/workflows/copilot-setup-steps.yml. Copilot also runs this hook on your machine.',
  },
  junie: { title: 'Junie', files: ofProject('.junie/mcp/mcp.json'), reads: ['.junie/AGENTS.md', 'AGENTS.md'] },
  jetbrains: { title: 'JetBrains AI Assistant', files: ofProject('.ai/mcp/mcp.json') },
  opencode: { title: 'OpenCode', files: ofProject('opencode.json', 'mcp', { type: 'local', command: ['ctx', 'mcp'] }) },
  windsurf: { title: 'Windsurf', files: ofProject('~/.codeium/windsurf/mcp_config.json') },
  devin: { title: 'Devin Desktop', files: { ...ofProject('~/.config/devin/mcp_config.json'), ...CLAUDE_HOOKS } },
  cline: {
    title: 'Cline',
    files: {
      ...ofProject('~/.cline/data/settings/cline_mcp_settings.json'),
      '.clinerules/hooks/TaskStart': {
        format: 'script',
        values: [{ path: [], value: { command: quiet(`${PLAIN_HOOK} --format cline`) } }],
      },
    },
    note: 'Make the hook executable: chmod +x .clinerules/hooks/TaskStart',
  },
  kiro: {
    title: 'Kiro',
    files: {
      ...ofProject('.kiro/settings/mcp.json'),
      '.kiro/hooks/ctx.json': {
        frame: { version: 'v1' },
        values: [
          {
            path: ['hooks', ANY_ELEMENT],
            value: {
              name: 'ctx',
              trigger: 'SessionStart',
              action: { type: 'command', command: quiet(`${PLAIN_HOOK} --format text`) },
              timeout: 10,
            },
          },
        ],
      },
    },
    reads: ['.kiro/steering/ctx.md'],
  },
  amp: { title: 'Amp', files: ofProject('.amp/settings.json', 'amp.mcpServers') },
  droid: {
    title: 'Factory Droid',
    files: {
      ...ofProject('.factory/mcp.json', undefined, { type: 'stdio', ...SERVER }),
      '.factory/hooks.json': {
        values: [atStart('SessionStart', { timeout: 10 }), onPrompt('UserPromptSubmit', { timeout: 5 })],
      },
    },
  },
  goose: {
    title: 'Goose',
    files: {
      '~/.config/goose/config.yaml': {
        format: 'yaml',
        values: [
          server('extensions', { type: 'stdio', name: 'ctx', enabled: true, cmd: 'ctx', args: ['mcp'], timeout: 300 }),
        ],
      },
    },
  },
  roo: { title: 'Roo Code', files: ofProject('.roo/mcp.json') },
  continue: { title: 'Continue', files: ofProject('.continue/mcpServers/ctx.json') },
} satisfies Readonly<Record<string, Partial<Agent>>>;

export type AgentName = keyof typeof TABLE;

/** The agents whose configuration `ctx agent config` can print. */
export const AGENT_NAMES = Object.keys(TABLE) as readonly AgentName[];
export const AGENTS = Object.fromEntries(
  Object.entries(TABLE).map(([name, agent]) => [name, { signs: [], reads: ['AGENTS.md'], ...agent }]),
) as unknown as Readonly<Record<AgentName, Agent>>;
/** The valid values of `--client`. */
export const CLIENT_NAMES = AGENT_NAMES.filter((name) => AGENTS[name].signs.length > 0);
