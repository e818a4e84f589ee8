/** The options of `ctx agent --hook`. They are kept apart so that defining the command doesn't load the hooks. */

export const HOOK_FORMATS = [
  'claude',
  'codex',
  'gemini',
  'copilot',
  'vscode',
  'cursor',
  'antigravity',
  'cline',
  'text',
] as const;
export type HookFormat = (typeof HOOK_FORMATS)[number];

export type HookKind = 'session' | 'prompt' | 'subagent' | 'stop';

export interface HookOptions {
  readonly hook?: boolean;
  readonly prompt?: boolean;
  readonly subagent?: boolean;
  readonly stop?: boolean;
  readonly format?: HookFormat;
}

export const getHookKind = (options: HookOptions): HookKind =>
  (['prompt', 'subagent', 'stop'] as const).find((kind) => options[kind] === true) ?? 'session';
