/** Each supported AI agent's configuration files and formats. To support another agent, add a row to the table. */

import { DRAFT_SKILL, DRAFT_SKILL_NAME } from '../../integrations/agent/draft-procedure';
import { CLAUDE_APPROVALS, GEMINI_POLICY, LEGACY_GEMINI_POLICY } from './approvals';
import { type ConfigValue, ANY_ELEMENT } from './config-edit';

export interface AgentConfigFile {
  /**
   * The file's format, which defaults to JSON with comments. A comment in the file is an error if the format is
   * `strict`, and a warning if it is `plain`.
   */
  readonly format?: 'strict' | 'plain' | 'toml' | 'yaml' | 'script';
  readonly values: readonly ConfigValue[];
  /** The fields that a newly created file must contain. */
  readonly requiredFields?: Readonly<Record<string, unknown>>;
  /** A line of TOML that sets a top-level key. */
  readonly setting?: string;
  /** The whole content of a file that belongs to ctx. */
  readonly content?: string;
  /** The whole content that previous versions wrote. */
  readonly legacyContents?: readonly string[];
  /** Set if only previous versions wrote the file. Installing then removes the file, and shows this text. */
  readonly removalNote?: string;
}

export interface Agent {
  readonly title: string;
  /**
   * Paths that indicate the agent is in use (`~/` is the home directory). An agent with no paths isn't auto-detected.
   */
  readonly markerPaths: readonly string[];
  readonly files: Readonly<Record<string, AgentConfigFile>>;
  /** The files that only previous versions wrote. Each has a `removalNote`. */
  readonly legacyFiles?: Agent['files'];
  /** Instruction files, in lookup order. The first existing file is used; if none exists, the last is created. */
  readonly instructionFiles: readonly string[];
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
const MCP_SERVER = { command: 'ctx', args: ['mcp'] };

const PROXY_VARIABLES = ['HTTPS_PROXY', 'HTTP_PROXY', 'ALL_PROXY', 'NO_PROXY'];
/**
 * The variables that the server needs to find the same data, hub and Git settings as the CLI. Codex passes a server
 * only those that its configuration lists. Tokens are left out, because the server doesn't use them.
 */
export const SERVER_VARIABLES: readonly string[] = [
  'CTX_HOME',
  'CTX_HUB_DATA_DIR',
  'CTX_CODE_CACHE',
  'CTX_WAIT_SECONDS',
  'CTX_GIT',
  'XDG_CONFIG_HOME',
  'NODE_EXTRA_CA_CERTS',
  ...PROXY_VARIABLES,
  ...PROXY_VARIABLES.map((name) => name.toLowerCase()),
];

const SESSION_HOOK = 'ctx agent --hook';
/** Matches any ctx hook command, with or without a leading path. */
export const HOOK_PATTERN = /ctx\S* agent --hook/;

/** Suppresses a hook's errors in a POSIX shell, for machines where `ctx` is missing or outdated. */
const silenceInPosixShell = (command: string): string => `${command} 2>/dev/null || true`;

/**
 * Like `silenceInPosixShell`, for agents that run the same command in a POSIX shell and, on Windows, in PowerShell.
 * PowerShell has no `/dev/null`, and version 5.1 has no `||`. A POSIX shell expands `${null-/dev/null}` to `/dev/null`.
 * PowerShell reads it as an unset variable, and discards output that is redirected to it.
 */
const silenceInAnyShell = (command: string): string => `${command} 2>\${null-/dev/null}; exit 0`;

/**
 * Like `silenceInAnyShell`, for Cursor, which adds the hook's input to the command's text: in PowerShell as a pipe at
 * the start, and in a POSIX shell as a here-document at the end. So each shell has its own copy of the command.
 * PowerShell runs the first, and exits at `$(exit 0)`. A POSIX shell skips the first, because it can't redirect to `/`,
 * and `$(exit 0)` ends only a subshell.
 */
const silenceInCursor = (command: string): string =>
  `${command} 2>\${null-/dev/null} 3>\${null-/}; $(exit 0); /bin/sh -c '${silenceInPosixShell(command)}'`;

const buildServerValue = (key = 'mcpServers', value: object = MCP_SERVER): ConfigValue => ({
  path: [key, 'ctx'],
  value,
});

/** Returns the fields that tell an agent how to run a command. */
type HookFieldBuilder = (command: string) => object;
const buildPosixShellFields: HookFieldBuilder = (command) => ({ command: silenceInPosixShell(command) });
const buildAnyShellFields: HookFieldBuilder = (command) => ({ command: silenceInAnyShell(command) });
/** Codex uses the login shell, which may be fish. It asks the user to review a hook again whenever the hook changes. */
const buildCodexFields: HookFieldBuilder = (command) => ({
  command: silenceInPosixShell(command),
  commandWindows: command,
});

/**
 * Builds a hook in Claude Code's format, which several other agents also use.
 * @param legacyValues the fields of the hook in previous versions
 */
const buildHook = (event: string, fields: object, ...legacyValues: readonly object[]): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT, 'hooks', ANY_ELEMENT],
  value: { type: 'command', ...fields },
  legacyValues: legacyValues.map((legacyFields) => ({ type: 'command', ...legacyFields })),
});

const PROMPT_HOOK = `${SESSION_HOOK} --prompt`;
const SUBAGENT_HOOK = `${SESSION_HOOK} --subagent`;
const STOP_HOOK = `${SESSION_HOOK} --stop`;

/** Builds a hook in the format of Cursor and GitHub Copilot. */
const buildFlatHook = (event: string, value: object, ...legacyValues: readonly object[]): ConfigValue => ({
  path: ['hooks', event, ANY_ELEMENT],
  value,
  legacyValues,
});

const buildServerFile = (file: string, key?: string, value?: object): Agent['files'] => ({
  [file]: { values: [buildServerValue(key, value)] },
});

const buildSkillFile = (folder: string): Agent['files'] => ({
  [`${folder}/skills/${DRAFT_SKILL_NAME}/SKILL.md`]: { values: [], content: DRAFT_SKILL },
});

/**
 * Copilot, in its CLI and in VS Code, and Devin also read Claude Code's hooks. With hook files of their own, they would
 * run each hook twice.
 */
const CLAUDE_HOOKS = [
  buildHook(
    'SessionStart',
    buildAnyShellFields(SESSION_HOOK),
    { command: SESSION_HOOK },
    buildPosixShellFields(SESSION_HOOK),
  ),
  buildHook(
    'UserPromptSubmit',
    { ...buildAnyShellFields(PROMPT_HOOK), timeout: 10 },
    { ...buildPosixShellFields(PROMPT_HOOK), timeout: 5 },
  ),
  buildHook('SubagentStart', { ...buildAnyShellFields(SUBAGENT_HOOK), timeout: 10 }),
  // Copilot doesn't run the session hook again after compaction.
  buildHook('PreCompact', { ...buildAnyShellFields(SESSION_HOOK), timeout: 10 }),
  buildHook('Stop', { ...buildAnyShellFields(STOP_HOOK), timeout: 30 }),
];
const CLAUDE_FILES: Agent['files'] = {
  ...buildServerFile('.mcp.json'),
  '.claude/settings.json': { format: 'plain', values: [...CLAUDE_HOOKS, ...CLAUDE_APPROVALS] },
  ...buildSkillFile('.claude'),
};

/** The hooks for VS Code's deprecated Local agent. Copilot runs them too, in addition to Claude Code's. */
const VS_CODE_HOOK_FILE: AgentConfigFile = {
  requiredFields: { version: 1 },
  values: Object.entries({
    SessionStart: SESSION_HOOK,
    UserPromptSubmit: PROMPT_HOOK,
    SubagentStart: SUBAGENT_HOOK,
    PreCompact: SESSION_HOOK,
    Stop: STOP_HOOK,
  }).map(([event, command]) =>
    buildFlatHook(event, { type: 'command', ...buildAnyShellFields(`${command} --format vscode`), timeout: 30 }),
  ),
  removalNote:
    'Copilot in VS Code uses the hooks in .claude/settings.json. If you use the deprecated Local agent, turn on the setting chat.useClaudeHooks.',
};

const CURSOR_HOOK = `${SESSION_HOOK} --format cursor`;
const CURSOR_STOP_HOOK = `${STOP_HOOK} --format cursor`;

const AGENT_TABLE = {
  claude: {
    title: 'Claude Code',
    markerPaths: ['.claude', '.mcp.json', 'CLAUDE.md', 'CLAUDE.local.md', '~/.claude', '~/.claude.json'],
    files: CLAUDE_FILES,
    instructionFiles: ['CLAUDE.md', '.claude/CLAUDE.md', 'AGENTS.md'],
    needsRootFolder: true,
  },
  copilot: {
    title: 'GitHub Copilot',
    markerPaths: ['.github/copilot-instructions.md', '.github/hooks', '.vscode/mcp.json', '~/.copilot'],
    files: CLAUDE_FILES,
    legacyFiles: { '.github/hooks/ctx-vscode.json': VS_CODE_HOOK_FILE },
    usesPowerShell: true,
    contextField: 'additionalContext',
    hookEnv: { COPILOT_CLI: '1' },
  },
  cursor: {
    title: 'Cursor',
    markerPaths: ['.cursor', '.cursorrules', '~/.cursor'],
    files: {
      ...buildServerFile('.cursor/mcp.json'),
      '.cursor/hooks.json': {
        requiredFields: { version: 1 },
        values: [
          buildFlatHook(
            'sessionStart',
            { command: silenceInCursor(CURSOR_HOOK) },
            buildAnyShellFields(CURSOR_HOOK),
            buildPosixShellFields(CURSOR_HOOK),
          ),
          buildFlatHook('beforeSubmitPrompt', {
            command: silenceInCursor(`${PROMPT_HOOK} --format cursor`),
            timeout: 10,
          }),
          buildFlatHook(
            'stop',
            { command: silenceInCursor(CURSOR_STOP_HOOK), timeout: 30 },
            { ...buildAnyShellFields(CURSOR_STOP_HOOK), timeout: 30 },
          ),
        ],
      },
      ...buildSkillFile('.agents'),
    },
    usesPowerShell: true,
    contextField: 'additional_context',
  },
  codex: {
    title: 'Codex',
    markerPaths: ['.codex', '~/.codex'],
    files: {
      '.codex/config.toml': {
        format: 'toml',
        values: [buildServerValue('mcp_servers', { ...MCP_SERVER, env_vars: SERVER_VARIABLES })],
        // By default, Codex starts without the server on a busy machine.
        setting: 'mcp_optional_startup_grace_ms = 10000 # Wait for the ctx server to start',
      },
      '.codex/hooks.json': {
        values: [
          buildHook('SessionStart', buildCodexFields(SESSION_HOOK), { command: SESSION_HOOK }),
          buildHook(
            'UserPromptSubmit',
            { ...buildCodexFields(PROMPT_HOOK), timeout: 10 },
            { ...buildCodexFields(PROMPT_HOOK), timeout: 5 },
          ),
          buildHook('SubagentStart', { ...buildCodexFields(SUBAGENT_HOOK), timeout: 10 }),
          buildHook('Stop', { ...buildCodexFields(STOP_HOOK), timeout: 30 }),
        ],
      },
      ...buildSkillFile('.agents'),
    },
    hasLoginShell: true,
    note: 'Codex skips a hook until you approve it with /hooks.',
  },
  antigravity: {
    title: 'Antigravity',
    markerPaths: [
      '.agents/hooks.json',
      '.agents/mcp_config.json',
      '~/.gemini/antigravity',
      '~/.gemini/antigravity-cli',
      '~/.gemini/config',
    ],
    files: {
      '.agents/mcp_config.json': { format: 'strict', values: [buildServerValue()] },
      '.agents/hooks.json': {
        format: 'strict',
        values: [
          {
            path: ['ctx', 'SessionStart', ANY_ELEMENT],
            value: {
              type: 'command',
              command: silenceInPosixShell(`${SESSION_HOOK} --format antigravity`),
              timeout: 10,
            },
          },
        ],
      },
      ...buildSkillFile('.agents'),
    },
    contextField: 'injectSteps',
  },
  gemini: {
    title: 'Gemini CLI',
    markerPaths: ['.gemini/settings.json', 'GEMINI.md', '~/.gemini/settings.json'],
    files: {
      '.gemini/settings.json': {
        values: [
          buildServerValue(),
          buildHook(
            'SessionStart',
            { ...buildAnyShellFields(SESSION_HOOK), timeout: 10_000 },
            { command: SESSION_HOOK },
            { ...buildPosixShellFields(SESSION_HOOK), timeout: 10_000 },
          ),
          buildHook(
            'BeforeAgent',
            { ...buildAnyShellFields(PROMPT_HOOK), timeout: 10_000 },
            { ...buildPosixShellFields(PROMPT_HOOK), timeout: 5_000 },
          ),
          buildHook('AfterAgent', { ...buildAnyShellFields(STOP_HOOK), timeout: 30_000 }),
        ],
      },
      // Gemini CLI ignores policies in a project, and a project's `tools.allowed` would replace the user's own list.
      '~/.gemini/policies/ctx.toml': { values: [], content: GEMINI_POLICY, legacyContents: [LEGACY_GEMINI_POLICY] },
      ...buildSkillFile('.agents'),
    },
    instructionFiles: ['GEMINI.md'],
    usesPowerShell: true,
    needsRootFolder: true,
  },
  zed: {
    title: 'Zed',
    markerPaths: ['~/.config/zed'],
    files: buildServerFile('~/.config/zed/settings.json', 'context_servers'),
    instructionFiles: [
      '.rules',
      '.cursorrules',
      '.windsurfrules',
      '.clinerules',
      '.github/copilot-instructions.md',
      'AGENT.md',
      'AGENTS.md',
    ],
  },

  vscode: {
    title: 'VS Code without the ctx Hub extension',
    files: buildServerFile('.vscode/mcp.json', 'servers', { type: 'stdio', ...MCP_SERVER }),
  },
  'copilot-cloud': {
    title: 'GitHub Copilot cloud agent',
    files: {
      'GitHub repository settings > Copilot > MCP servers': {
        values: [buildServerValue('mcpServers', { type: 'local', ...MCP_SERVER, tools: ['*'] })],
      },
      '.github/hooks/ctx.json': {
        requiredFields: { version: 1 },
        values: [
          buildFlatHook('sessionStart', {
            type: 'command',
            ...buildAnyShellFields(`${SESSION_HOOK} --format copilot`),
          }),
          buildFlatHook('agentStop', { type: 'command', ...buildAnyShellFields(`${STOP_HOOK} --format copilot`) }),
        ],
      },
    },
    note: 'Install ctx in .github/workflows/copilot-setup-steps.yml. Copilot also runs this hook on your machine.',
  },
  junie: {
    title: 'Junie',
    files: buildServerFile('.junie/mcp/mcp.json'),
    instructionFiles: ['.junie/AGENTS.md', 'AGENTS.md'],
  },
  jetbrains: { title: 'JetBrains AI Assistant', files: buildServerFile('.ai/mcp/mcp.json') },
  opencode: {
    title: 'OpenCode',
    files: buildServerFile('opencode.json', 'mcp', { type: 'local', command: ['ctx', 'mcp'] }),
  },
  windsurf: { title: 'Windsurf', files: buildServerFile('~/.codeium/windsurf/mcp_config.json') },
  devin: {
    title: 'Devin Desktop',
    files: { ...buildServerFile('~/.config/devin/mcp_config.json'), '.claude/settings.json': { values: CLAUDE_HOOKS } },
  },
  cline: {
    title: 'Cline',
    files: {
      ...buildServerFile('~/.cline/data/settings/cline_mcp_settings.json'),
      '.clinerules/hooks/TaskStart': {
        format: 'script',
        values: [{ path: [], value: { command: silenceInPosixShell(`${SESSION_HOOK} --format cline`) } }],
      },
    },
    note: 'Make the hook executable: chmod +x .clinerules/hooks/TaskStart',
  },
  kiro: {
    title: 'Kiro',
    files: {
      ...buildServerFile('.kiro/settings/mcp.json'),
      '.kiro/hooks/ctx.json': {
        requiredFields: { version: 'v1' },
        values: [
          {
            path: ['hooks', ANY_ELEMENT],
            value: {
              name: 'ctx',
              trigger: 'SessionStart',
              action: { type: 'command', command: silenceInPosixShell(`${SESSION_HOOK} --format text`) },
              timeout: 10,
            },
          },
        ],
      },
    },
    instructionFiles: ['.kiro/steering/ctx.md'],
  },
  amp: { title: 'Amp', files: buildServerFile('.amp/settings.json', 'amp.mcpServers') },
  droid: {
    title: 'Factory Droid',
    files: {
      ...buildServerFile('.factory/mcp.json', undefined, { type: 'stdio', ...MCP_SERVER }),
      '.factory/hooks.json': {
        values: [
          buildHook('SessionStart', { ...buildPosixShellFields(SESSION_HOOK), timeout: 10 }),
          buildHook('UserPromptSubmit', { ...buildPosixShellFields(PROMPT_HOOK), timeout: 10 }),
          buildHook('Stop', { ...buildPosixShellFields(STOP_HOOK), timeout: 30 }),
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
          buildServerValue('extensions', {
            type: 'stdio',
            name: 'ctx',
            enabled: true,
            cmd: 'ctx',
            args: ['mcp'],
            timeout: 300,
          }),
        ],
      },
    },
  },
  roo: { title: 'Roo Code', files: buildServerFile('.roo/mcp.json') },
  continue: { title: 'Continue', files: buildServerFile('.continue/mcpServers/ctx.json') },
} satisfies Readonly<Record<string, Partial<Agent>>>;

export type AgentName = keyof typeof AGENT_TABLE;

/** The agents whose configuration `ctx agent config` can print. */
export const AGENT_NAMES = Object.keys(AGENT_TABLE) as readonly AgentName[];
export const AGENTS = Object.fromEntries(
  Object.entries(AGENT_TABLE).map(([name, agent]) => [
    name,
    { markerPaths: [], instructionFiles: ['AGENTS.md'], ...agent },
  ]),
) as unknown as Readonly<Record<AgentName, Agent>>;
/** The valid values of `--client`. */
export const CLIENT_NAMES = AGENT_NAMES.filter((name) => AGENTS[name].markerPaths.length > 0);
