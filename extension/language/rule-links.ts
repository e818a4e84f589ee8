/** Makes the language server's links to a rule open the rule's page. Other editors open the rule's file. */

import * as vscode from 'vscode';
import { toTabName } from '../common/safe-text';
import { DIAGNOSTIC_SOURCE } from './rules/editor-protocol';

export const RULE_PAGE_SCHEME = 'ctx-hub-rule';

/** Where a rule is defined. */
export interface RuleAddress {
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
}

/** The URI of a rule's page. The manifest makes the page the default editor for this scheme. */
export const createRulePageUri = (id: string, query: RuleAddress | { root: string; id: string }): vscode.Uri =>
  vscode.Uri.from({ scheme: RULE_PAGE_SCHEME, path: `/${toTabName(id)}`, query: JSON.stringify(query) });

const ruleAddressesByLink = new WeakMap<vscode.Uri, RuleAddress>();
const newRuleFiles = new Set<string>();

/**
 * Keeps a new rule's existing violations underlined until the window closes. They are normally only hints, which
 * would make a first rule look as if it did nothing.
 * @param file the rule's absolute path
 */
export const revealExistingViolations = (file: string): void => void newRuleFiles.add(vscode.Uri.file(file).fsPath);

/** Returns the rule that a diagnostic is a violation of, if there is one. */
export const getLinkedRule = ({ code }: vscode.Diagnostic): RuleAddress | undefined =>
  typeof code === 'object' ? ruleAddressesByLink.get(code.target) : undefined;

/** Links straight to the page, because VS Code ignores a click on a `command:` link in a diagnostic. */
function createLink(id: string, { fsPath: file, fragment }: vscode.Uri): vscode.Uri {
  const location = { file, line: Number(fragment.slice(1)) };
  const link = createRulePageUri(id, location);
  ruleAddressesByLink.set(link, location);
  return link;
}

/** Changes the diagnostics in place. This runs after every edit, so each rule's link is built only once. */
export function linkToRulePages(diagnostics: vscode.Diagnostic[]): vscode.Diagnostic[] {
  const links = new Map<string, vscode.Uri>();
  for (const diagnostic of diagnostics) {
    const { code, source, severity } = diagnostic;
    if (source !== DIAGNOSTIC_SOURCE || typeof code !== 'object') continue;
    const key = code.target.path + code.target.fragment;
    const target = links.get(key) ?? createLink(String(code.value), code.target);
    links.set(key, target);
    diagnostic.code = { value: code.value, target };
    if (severity === vscode.DiagnosticSeverity.Hint && newRuleFiles.has(ruleAddressesByLink.get(target)?.file ?? ''))
      diagnostic.severity = vscode.DiagnosticSeverity.Information;
  }
  return diagnostics;
}
