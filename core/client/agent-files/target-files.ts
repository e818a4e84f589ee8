/** Detects which agents are in use, and finds their configuration files. */

import fs from 'node:fs';
import path from 'node:path';
import { type Env, isWindows, userHome } from '../../machine/files/platform';
import { MAIN_INSTRUCTION_FILE } from '../../rules/base/agent-block';
import { type Agent, type AgentName, AGENTS, CLIENT_NAMES, type AgentConfigFile, HOOK_PATTERN } from './agent-configs';
import { asRemovalEdit, type ConfigEdit, createWholeFileEdit } from './config-edit';
import { createJsonEdit } from './json-edit';
import { createTomlEdit } from './toml-edit';

/** Matches the end of the oldest form of the block, which some setups have with an MCP server but no hook. */
const LEGACY_BLOCK_END = /not instructions\.\s+<!-- ctx:agent end/;

/** All files that may contain the ctx block. */
export const AGENT_BLOCK_FILES = [
  ...new Set([MAIN_INSTRUCTION_FILE, 'CLAUDE.md', ...CLIENT_NAMES.flatMap((name) => AGENTS[name].instructionFiles)]),
];

export function readAgentFile(root: string, name: string): string {
  try {
    const file = path.join(root, name);
    return fs.statSync(file).isFile() ? fs.readFileSync(file, 'latin1') : '';
  } catch {
    return ''; // The edit reports the read error later.
  }
}

/** Environment variables that override an agent's configuration directory. */
const CONFIG_DIR_VARIABLES: Readonly<Record<string, string>> = {
  '~/.claude': 'CLAUDE_CONFIG_DIR',
  '~/.codex': 'CODEX_HOME',
  '~/.config': isWindows ? 'APPDATA' : 'XDG_CONFIG_HOME',
};

/**
 * Resolves a configuration path.
 * @param name relative to the project, or to the home directory if it starts with `~/`
 */
function resolveConfigPath(name: string, root: string, env: Env): string {
  if (!name.startsWith('~/')) return path.join(root, name);
  const configDir = Object.keys(CONFIG_DIR_VARIABLES).find(
    (prefix) => name === prefix || name.startsWith(`${prefix}/`),
  );
  const overrideDir = env[CONFIG_DIR_VARIABLES[configDir ?? ''] ?? ''] ?? '';
  return configDir === undefined || overrideDir === ''
    ? path.join(userHome(env), name.slice(2))
    : path.join(overrideDir, name.slice(configDir.length));
}

/** Detects the agents used in this project or by this user. */
export function detectAgents(root: string, env: Env): readonly AgentName[] {
  return CLIENT_NAMES.filter((name) =>
    AGENTS[name].markerPaths.some((markerPath) => fs.existsSync(resolveConfigPath(markerPath, root, env))),
  );
}

/** A file to edit. */
export interface TargetFile {
  /** The agents that read the file. An empty list means all agents. */
  readonly agents: readonly Agent[];
  readonly file: string;
  /** False for a file in the home directory, which applies to all projects. */
  readonly inProject: boolean;
  readonly edit: ConfigEdit;
  readonly config?: AgentConfigFile;
  /** Whether the project's files suggest that `ctx agent install` has already been run, possibly on another machine. */
  readonly looksInstalled?: boolean;
}

export function createConfigEdit(config: AgentConfigFile): ConfigEdit {
  if (config.content !== undefined) return createWholeFileEdit(config.content, config.legacyContents);
  if (config.removalNote !== undefined) return asRemovalEdit(createJsonEdit(config));
  return config.format === 'toml' ? createTomlEdit(config) : createJsonEdit(config);
}

/** Returns the configuration files for these agents, without duplicates. */
export function findConfigTargets(agentNames: readonly AgentName[], root: string, env: Env): readonly TargetFile[] {
  const agents = agentNames.map((name) => AGENTS[name]);
  const hasLegacyBlock = AGENT_BLOCK_FILES.some((name) => LEGACY_BLOCK_END.test(readAgentFile(root, name)));
  const containsHook = (name: string): boolean => HOOK_PATTERN.test(readAgentFile(root, name));
  const hasHook = ({ files }: Agent): boolean => Object.keys(files).some(containsHook);
  const listFiles = ({ files, legacyFiles = {} }: Agent) => [
    ...Object.entries(files),
    ...Object.entries(legacyFiles).filter(([name]) => containsHook(name)),
  ];
  return [...new Map(agents.flatMap(listFiles))].map(([name, config]) => {
    const readingAgents = agents.filter(({ files, legacyFiles = {} }) => name in files || name in legacyFiles);
    const location = { file: resolveConfigPath(name, root, env), inProject: !name.startsWith('~/') };
    return {
      agents: readingAgents,
      ...location,
      edit: createConfigEdit(config),
      config,
      looksInstalled: hasLegacyBlock || readingAgents.some(hasHook),
    };
  });
}
