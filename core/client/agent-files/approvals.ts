/** The tools and commands that agents may use without asking. None of them changes the project or shares new text. */

import { ANY_ELEMENT, type ConfigValue } from './config-edit';

const APPROVED_TOOLS = ['search_team_knowledge', 'get_team_entries', 'recent_team_knowledge', 'review_team_knowledge'];

/**
 * Agents approve a command by its prefix, so a command must be read-only with any arguments but
 * {@link FIX_COMMAND}. That rules out `ctx rules` and `ctx agent`, which have subcommands that write.
 */
export const APPROVED_COMMANDS = ['ctx search', 'ctx show', 'ctx list', 'ctx check'];

/** With a path as its first argument, `ctx rules` can't run a subcommand. */
const RULES_FOR_PATH = 'ctx rules ./';

/** The one option of an approved command that changes files. Agents must still ask before they use it. */
const FIX_COMMAND = 'ctx check*--fix*';

export const CLAUDE_APPROVALS: readonly ConfigValue[] = [
  { path: ['enabledMcpjsonServers', ANY_ELEMENT], value: 'ctx' },
  ...[
    ...APPROVED_TOOLS.map((tool) => `mcp__ctx__${tool}`),
    ...APPROVED_COMMANDS.map((command) => `Bash(${command}:*)`),
    `Bash(${RULES_FOR_PATH}*)`,
  ].map((value): ConfigValue => ({ path: ['permissions', 'allow', ANY_ELEMENT], value })),
  { path: ['permissions', 'ask', ANY_ELEMENT], value: `Bash(${FIX_COMMAND})` },
];

const formatTomlList = (items: readonly string[]): string => `[${items.map((item) => `"${item}"`).join(', ')}]`;

/** The rules have the lowest priority, so the user's own rules override them. */
const formatGeminiPolicy = (
  shellRuleStart: string,
): string => `# Lets Gemini CLI use the read-only tools and commands of ctx without asking.

[[rule]]
mcpName = "ctx"
toolName = ${formatTomlList(APPROVED_TOOLS)}
decision = "allow"
priority = 0

[[rule]]
${shellRuleStart}
commandPrefix = ${formatTomlList(APPROVED_COMMANDS)}
decision = "allow"
priority = 0

[[rule]]
${shellRuleStart}
commandRegex = '${RULES_FOR_PATH.replace('.', String.raw`\.`)}'
decision = "allow"
priority = 0

[[rule]]
${shellRuleStart}
commandRegex = '${FIX_COMMAND.replaceAll('*', '.*')}'
decision = "ask_user"
priority = 1
`;

const SHELL_TOOL = 'toolName = "run_shell_command"';

/**
 * A user's policy outranks the built-in rules of every mode. So the rules for commands apply only in the modes in which
 * Gemini CLI would ask. Otherwise, they would prompt in `yolo` mode, and offer `--fix` in the read-only `plan` mode.
 */
export const GEMINI_POLICY = formatGeminiPolicy(`${SHELL_TOOL}\nmodes = ["default", "autoEdit"]`);
export const LEGACY_GEMINI_POLICY = formatGeminiPolicy(SHELL_TOOL);
