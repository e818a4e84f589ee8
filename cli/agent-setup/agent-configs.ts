/** Each supported AI agent's configuration files and formats. To support another agent, add a row to the table. */
import { DRAFT_SKILL, DRAFT_SKILL_NAME } from '../../core/agent/draft-procedure';
import { CLAUDE_APPROVALS, GEMINI_POLICY } from './approvals';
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
  /** A line of TOML that sets a top-level key. */
  readonly setting?: string;
  /** The whole content of a file that belongs to ctx. */
  readonly content?: string;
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
  /** Whether the agent runs hooks in PowerShell on Windows. */
  readonly usesPowerShell?: true;
  /** Whether the agent loads a project's hooks only if it is started in the project's root folder. */
  readonly needsRootFolder?: true;
  /** The field of a session hook's output that the agent passes to the model. Defaults to `hookSpecificOutput`. */
  readonly contextField?: string;
  /** The environment variables that the agent sets for hooks, and that ctx uses to recognize it. */
  readonly hookEnv?: Readonly<Record<string, string>>;
  /** Any manual step the user must take after installation. */
  readonly note?: string;
}

/** The MCP server definition. It contains no machine-specific paths, because project files are committed. */
const SERVER = { command: 'ctx', args: ['mcp'] };
const PLAIN_HOOK = 'ctx agent --hook';
/** Matches any ctx hook command, with or without a leading path. */
export const HOOK_PATTERN = /ctx\S* agent --hook/;

/** Suppresses a hook's errors in a POSIX shell, for machines where `ctx` is missing or outdated. */
const quiet = (command: string): string => `${command} 2>/dev/null || true`;

/**
 * Like `quiet`, for agents that run the same command in a POSIX shell and, on Windows, in PowerShell. PowerShell has no
 * `/dev/null`, and version 5.1 has no `||`. A POSIX shell expands `${null-/dev/null}` to `/dev/null`. PowerShell reads
 * it as an unset variable, and discards output that is redirected to it.
 */
const portable = (command: string): string => `${command} 2>\${null-/dev/null}; exit 0`;

const server = (key = 'mcpServers', value: object = SERVER): ConfigValue => ({ path: [key, 'ctx'], value });

/** Returns the fields that tell an agent how to run a command. */
type HookRunner = (command: string) => object;
const inPosixShell: HookRunner = (command) => ({ command: quiet(command) });
const inAnyShell: HookRunner = (command) => ({ command: portable(command) });
/** Codex uses the login shell, which may be fish. It asks the user to review a hook again whenever the hook changes. */
const inCodex: HookRunner = (command) => ({ command: quiet(command), commandWindows: command });

/**
 * Builds a hook in Claude Code's format, which several other agents also use.
 * @param earlier the fields of the hook in previous versions
 */
const hook = (event: string, fields: object, ...earlier: readonly object[]): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT, 'hooks', ANY_ELEMENT],
  value: { type: 'command', ...fields },
  earlier: earlier.map((each) => ({ type: 'command', ...each })),
});

const PROMPT_HOOK = `${PLAIN_HOOK} --prompt`;
const SUBAGENT_HOOK = `${PLAIN_HOOK} --subagent`;
const STOP_HOOK = `${PLAIN_HOOK} --stop`;

/** Builds a hook in the format of Cursor and GitHub Copilot. */
const flatHook = (event: string, value: object, ...earlier: readonly object[]): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT],
  value,
  earlier,
});

const ofProject = (file: string, key?: string, value?: object): Agent['files'] => ({
  [file]: { values: [server(key, value)] },
});

const draftSkill = (folder: string): Agent['files'] => ({
  [`${folder}/skills/${DRAFT_SKILL_NAME}/SKILL.md`]: { values: [], content: DRAFT_SKILL },
});

/**
 * Copilot and Devin also read Claude Code's hooks, so giving them their own hook files would inject the context twice.
 */
const CLAUDE_HOOKS = [
  hook('SessionStart', inAnyShell(PLAIN_HOOK), { command: PLAIN_HOOK }, inPosixShell(PLAIN_HOOK)),
  hook('UserPromptSubmit', { ...inAnyShell(PROMPT_HOOK), timeout: 10 }, { ...inPosixShell(PROMPT_HOOK), timeout: 5 }),
  hook('SubagentStart', { ...inAnyShell(SUBAGENT_HOOK), timeout: 10 }),
  // Copilot doesn't run the session hook again after compaction.
  hook('PreCompact', { ...inAnyShell(PLAIN_HOOK), timeout: 10 }),
  hook('Stop', { ...inAnyShell(STOP_HOOK), timeout: 30 }),
];
const CLAUDE_FILES: Agent['files'] = {
  ...ofProject('.mcp.json'),
  '.claude/settings.json': { format: 'plain', values: [...CLAUDE_HOOKS, ...CLAUDE_APPROVALS] },
  ...draftSkill('.claude'),
};

const CURSOR_HOOK = `${PLAIN_HOOK} --format cursor`;

const TABLE = {
  claude: {
    title: 'Claude Code',
    signs: ['.claude', '.mcp.json', 'CLAUDE.md', 'CLAUDE.local.md', '~/.claude', '~/.claude.json'],
    files: CLAUDE_FILES,
    reads: ['CLAUDE.md', '.claude/CLAUDE.md', 'AGENTS.md'],
    needsRootFolder: true,
  },
  copilot: {
    title: 'GitHub Copilot',
    signs: ['.github/copilot-instructions.md', '.github/hooks', '.vscode/mcp.json', '~/.copilot'],
    files: CLAUDE_FILES,
    usesPowerShell: true,
    contextField: 'additionalContext',
    hookEnv: { COPILOT_CLI: '1' },
  },
  cursor: {
    title: 'Cursor',
    signs: ['.cursor', '.cursorrules', '~/.cursor'],
    files: {
      ...ofProject('.cursor/mcp.json'),
      '.cursor/hooks.json': {
        frame: { version: 1 },
        values: [
          flatHook('sessionStart', inAnyShell(CURSOR_HOOK), inPosixShell(CURSOR_HOOK)),
          flatHook('stop', { ...inAnyShell(`${STOP_HOOK} --format cursor`), timeout: 30 }),
        ],
      },
      ...draftSkill('.agents'),
    },
    usesPowerShell: true,
    contextField: 'additional_context',
  },
  codex: {
    title: 'Codex',
    signs: ['.codex', '~/.codex'],
    files: {
      '.codex/config.toml': {
        format: 'toml',
        values: [server('mcp_servers')],
        // By default, Codex starts without the server on a busy machine.
        setting: 'mcp_optional_startup_grace_ms = 10000 # Wait for the ctx server to start',
      },
      '.codex/hooks.json': {
        values: [
          hook('SessionStart', inCodex(PLAIN_HOOK), { command: PLAIN_HOOK }),
          hook('UserPromptSubmit', { ...inCodex(PROMPT_HOOK), timeout: 10 }, { ...inCodex(PROMPT_HOOK), timeout: 5 }),
          hook('SubagentStart', { ...inCodex(SUBAGENT_HOOK), timeout: 10 }),
          hook('Stop', { ...inCodex(STOP_HOOK), timeout: 30 }),
        ],
      },
      ...draftSkill('.agents'),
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
      ...draftSkill('.agents'),
    },
    contextField: 'injectSteps',
  },
  gemini: {
    title: 'Gemini CLI',
    signs: ['.gemini/settings.json', 'GEMINI.md', '~/.gemini/settings.json'],
    files: {
      '.gemini/settings.json': {
        values: [
          server(),
          hook(
            'SessionStart',
            { ...inAnyShell(PLAIN_HOOK), timeout: 10_000 },
            { command: PLAIN_HOOK },
            { ...inPosixShell(PLAIN_HOOK), timeout: 10_000 },
          ),
          hook(
            'BeforeAgent',
            { ...inAnyShell(PROMPT_HOOK), timeout: 10_000 },
            { ...inPosixShell(PROMPT_HOOK), timeout: 5_000 },
          ),
          hook('AfterAgent', { ...inAnyShell(STOP_HOOK), timeout: 30_000 }),
        ],
      },
      // Gemini CLI ignores policies in a project, and a project's `tools.allowed` would replace the user's own list.
      '~/.gemini/policies/ctx.toml': { values: [], content: GEMINI_POLICY },
      ...draftSkill('.agents'),
    },
    reads: ['GEMINI.md'],
    usesPowerShell: true,
    needsRootFolder: true,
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
      '.github/hooks/ctx.json': {
        frame: { version: 1 },
        values: [
          flatHook('sessionStart', { type: 'command', ...inAnyShell(`${PLAIN_HOOK} --format copilot`) }),
          flatHook('agentStop', { type: 'command', ...inAnyShell(`${STOP_HOOK} --format copilot`) }),
        ],
      },
    },
    note: 'Install ctx in .github/workflows/copilot-setup-steps.yml. Copilot also runs this hook on your machine.',
  },
  junie: { title: 'Junie', files: ofProject('.junie/mcp/mcp.json'), reads: ['.junie/AGENTS.md', 'AGENTS.md'] },
  jetbrains: { title: 'JetBrains AI Assistant', files: ofProject('.ai/mcp/mcp.json') },
  opencode: { title: 'OpenCode', files: ofProject('opencode.json', 'mcp', { type: 'local', command: ['ctx', 'mcp'] }) },
  windsurf: { title: 'Windsurf', files: ofProject('~/.codeium/windsurf/mcp_config.json') },
  devin: {
    title: 'Devin Desktop',
    files: { ...ofProject('~/.config/devin/mcp_config.json'), '.claude/settings.json': { values: CLAUDE_HOOKS } },
  },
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
        values: [
          hook('SessionStart', { ...inPosixShell(PLAIN_HOOK), timeout: 10 }),
          hook('UserPromptSubmit', { ...inPosixShell(PROMPT_HOOK), timeout: 10 }),
          hook('Stop', { ...inPosixShell(STOP_HOOK), timeout: 30 }),
        ],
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
