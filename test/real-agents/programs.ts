/** How to point each agent program at the mock model, and what its tools are called. */

import type { ToolCall } from './mock-model';

interface ProgramSetup {
  readonly env: Readonly<Record<string, string>>;
  /** Files in the home directory. They trust the project, and turn off telemetry and updates. */
  readonly files?: Readonly<Record<string, string>>;
}

export interface AgentProgram {
  readonly name: string;
  readonly configure: (modelUrl: string, project: string) => ProgramSetup;
  /** The arguments for one prompt. They approve writing files and running `cp`, but nothing of ctx. */
  readonly args: readonly string[];
  readonly callTool: (tool: string, input: object, isPlugin: boolean) => readonly ToolCall[];
  readonly runShell: (command: string) => ToolCall;
  readonly writeFile: (file: string, line: string) => ToolCall;
  readonly runSubagent?: (task: string) => readonly ToolCall[];
  /** The subcommand of `plugin` that installs a plugin. */
  readonly pluginCommand?: string;
  /** Arguments for the settings that the manual tells the plugin's users to add. */
  readonly pluginArgs?: readonly string[];
  /** Whether ctx can approve shell commands for this program. */
  readonly hasShellApprovals?: true;
}

export const CLAUDE: AgentProgram = {
  name: 'claude',
  configure: (modelUrl, project) => ({
    env: {
      ANTHROPIC_BASE_URL: modelUrl,
      ANTHROPIC_API_KEY: 'dummy',
      CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC: '1',
      CLAUDE_CODE_DISABLE_BACKGROUND_TASKS: '1',
      DISABLE_AUTOUPDATER: '1',
    },
    files: { '.claude.json': JSON.stringify({ projects: { [project]: { hasTrustDialogAccepted: true } } }) },
  }),
  // Neither a plugin nor the project can approve a plugin's tools.
  args: [
    ...['--permission-mode', 'default'],
    ...['--allowedTools', 'Write,Bash(cp:*),mcp__plugin_ctx-hub_ctx__search_team_knowledge', '-p'],
  ],
  callTool(name, input, isPlugin) {
    const tool = `mcp__${isPlugin ? 'plugin_ctx-hub_ctx' : 'ctx'}__${name}`;
    // The model sees only the names of MCP tools until it loads one.
    return [
      { tool: 'ToolSearch', input: { query: `select:${tool}`, max_results: 1 } },
      { tool, input },
    ];
  },
  runShell: (command) => ({ tool: 'Bash', input: { command } }),
  writeFile: (file, content) => ({ tool: 'Write', input: { file_path: file, content } }),
  runSubagent: (prompt) => [{ tool: 'Agent', input: { description: 'Look', prompt, subagent_type: 'Explore' } }],
  pluginCommand: 'install',
  hasShellApprovals: true,
};

/** Codex's default model calls tools from JavaScript. */
const callFromScript = (tool: string, input: unknown): ToolCall => ({
  tool: 'exec',
  namespace: 'functions',
  input: `// @exec: {"yield_time_ms": 120000}\ntext(JSON.stringify(await tools.${tool}(${JSON.stringify(input)})))`,
});

export const CODEX: AgentProgram = {
  name: 'codex',
  configure: (modelUrl, project) => ({
    env: { MOCK_KEY: 'dummy' },
    files: {
      '.codex/config.toml': `model_provider = "mock"
check_for_update_on_startup = false
analytics.enabled = false
feedback.enabled = false
features = { daemon_auto_start = false, daemon_updates = false, remote_plugin = false, apps = false }

[model_providers.mock]
name = "mock"
base_url = "${modelUrl}/v1"
env_key = "MOCK_KEY"
wire_api = "responses"

[projects.${JSON.stringify(project)}]
trust_level = "trusted"
`,
    },
  }),
  // The flag skips the user's review of the hooks that the test has just installed.
  args: ['exec', '--dangerously-bypass-hook-trust', '--sandbox', 'workspace-write'],
  callTool: (name, input) => [callFromScript(`mcp__ctx__${name}`, input)],
  runShell: (cmd) => callFromScript('exec_command', { cmd }),
  writeFile: (file, line) =>
    callFromScript('apply_patch', `*** Begin Patch\n*** Add File: ${file}\n+${line}\n*** End Patch`),
  runSubagent: (message) => [
    { tool: 'spawn_agent', namespace: 'collaboration', input: { task_name: 'look', message, fork_turns: 'none' } },
    { tool: 'wait_agent', namespace: 'collaboration', input: { timeout_ms: 120_000 } },
  ],
  pluginCommand: 'add',
  pluginArgs: ['--config', 'mcp_optional_startup_grace_ms=10000'],
};

export const GEMINI: AgentProgram = {
  name: 'gemini',
  configure: (modelUrl, project) => ({
    env: { GOOGLE_GEMINI_BASE_URL: modelUrl, GEMINI_API_KEY: 'dummy', GEMINI_CLI_NO_RELAUNCH: 'true' },
    files: {
      '.gemini/settings.json': JSON.stringify({
        general: { enableAutoUpdate: false, enableAutoUpdateNotification: false },
        privacy: { usageStatisticsEnabled: false },
        telemetry: { enabled: false },
        security: { auth: { selectedType: 'gemini-api-key' } },
        // A fixed model saves the requests that choose one.
        model: { name: 'gemini-2.5-pro' },
      }),
      '.gemini/policies/test.toml':
        '[[rule]]\ntoolName = "run_shell_command"\ncommandPrefix = "cp"\ndecision = "allow"\npriority = 1\n',
      '.gemini/trustedFolders.json': JSON.stringify({ [project]: 'TRUST_FOLDER' }),
    },
  }),
  args: ['--approval-mode', 'auto_edit', '-p'],
  callTool: (name, input) => [{ tool: `mcp_ctx_${name}`, input }],
  runShell: (command) => ({ tool: 'run_shell_command', input: { command } }),
  writeFile: (file, content) => ({ tool: 'write_file', input: { file_path: file, content } }),
  hasShellApprovals: true,
};

export const COPILOT: AgentProgram = {
  name: 'copilot',
  configure: (modelUrl) => ({
    env: {
      COPILOT_PROVIDER_BASE_URL: `${modelUrl}/v1`,
      COPILOT_PROVIDER_API_KEY: 'dummy',
      COPILOT_MODEL: 'claude-sonnet-4.5',
      COPILOT_OFFLINE: 'true',
      COPILOT_AUTO_UPDATE: 'false',
    },
  }),
  args: ['--trust-folder', '--allow-tool', 'write', '--allow-tool', 'shell(cp)', '-p'],
  callTool: (name, input) => [{ tool: `ctx-${name}`, input }],
  runShell: (command) => ({ tool: 'bash', input: { command, description: 'Run' } }),
  writeFile: (file, line) => ({ tool: 'create', input: { path: file, file_text: line } }),
  runSubagent: (prompt) => [
    { tool: 'task', input: { name: 'look', description: 'Look', prompt, agent_type: 'general-purpose', mode: 'sync' } },
  ],
  pluginCommand: 'install',
};

export const OPENCODE: AgentProgram = {
  name: 'opencode',
  configure(modelUrl) {
    const options = { baseURL: `${modelUrl}/v1`, apiKey: 'dummy' };
    const provider = { mock: { npm: '@ai-sdk/openai-compatible', options, models: { model: {} } } };
    const config = { autoupdate: false, share: 'disabled', model: 'mock/model', enabled_providers: ['mock'], provider };
    return {
      env: {
        OPENCODE_DISABLE_AUTOUPDATE: '1',
        OPENCODE_DISABLE_MODELS_FETCH: '1',
        OPENCODE_DISABLE_DEFAULT_PLUGINS: '1',
        OPENCODE_DISABLE_LSP_DOWNLOAD: '1',
        npm_config_offline: 'true',
      },
      files: { '.config/opencode/opencode.json': JSON.stringify(config) },
    };
  },
  args: ['run'],
  callTool: (name, input) => [{ tool: `ctx_${name}`, input }],
  runShell: (command) => ({ tool: 'bash', input: { command, description: 'Run' } }),
  writeFile: (filePath, content) => ({ tool: 'write', input: { filePath, content } }),
};
