/** Makes the language server's links to a rule open the rule's page. Other editors open the rule's file. */
import * as vscode from 'vscode';
import { DIAGNOSTIC_SOURCE } from './rules/editor-protocol';

/** Where a rule is defined. */
export interface RuleAddress {
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
}

const locations = new WeakMap<vscode.Uri, RuleAddress>();
const newRules = new Set<string>();

/**
 * Keeps a new rule's existing violations underlined until the window closes. They are normally only hints, which
 * would make a first rule look as if it did nothing.
 * @param file the rule's absolute path
 */
export const revealExistingViolations = (file: string): void => void newRules.add(vscode.Uri.file(file).fsPath);

/** Returns the rule that a diagnostic is a violation of, if there is one. */
export const getLinkedRule = ({ code }: vscode.Diagnostic): RuleAddress | undefined =>
  typeof code === 'object' ? locations.get(code.target) : undefined;

function createLink({ fsPath: file, fragment }: vscode.Uri): vscode.Uri {
  const location = { file, line: Number(fragment.slice(1)) };
  const query = encodeURIComponent(JSON.stringify([location]));
  const link = vscode.Uri.from({ scheme: 'command', path: 'ctxHub.openRule', query });
  locations.set(link, location);
  return link;
}

/** Changes the diagnostics in place. This runs after every edit, so each rule's link is built only once. */
export function linkToRulePages(diagnostics: vscode.Diagnostic[]): vscode.Diagnostic[] {
  const links = new Map<string, vscode.Uri>();
  for (const diagnostic of diagnostics) {
    const { code, source, severity } = diagnostic;
    if (source !== DIAGNOSTIC_SOURCE || typeof code !== 'object') continue;
    const key = code.target.path + code.target.fragment;
    const target = links.get(key) ?? createLink(code.target);
    links.set(key, target);
    diagnostic.code = { value: code.value, target };
    if (severity === vscode.DiagnosticSeverity.Hint && newRules.has(locations.get(target)?.file ?? ''))
      diagnostic.severity = vscode.DiagnosticSeverity.Information;
  }
  return diagnostics;
}
