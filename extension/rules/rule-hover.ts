/** Adds a rule's formatted text to the hover of a violation. A diagnostic's own message can't be formatted. */

import * as vscode from 'vscode';
import { getLinkedRule } from '../language/rule-links';
import type { RuleOperationsClient } from './operations-client';
import { formatRuleHover } from './rule-hover-text';

export function provideRuleHover(operations: RuleOperationsClient): vscode.Disposable {
  return vscode.languages.registerHoverProvider([{ scheme: 'file' }, { scheme: 'untitled' }], {
    provideHover: async ({ uri }, position) => {
      const describe = async (diagnostic: vscode.Diagnostic): Promise<string> => {
        const location = getLinkedRule(diagnostic);
        const rule = location && (await operations.call('findRule', location));
        // Only a new violation has the rule's own severity.
        return rule === undefined
          ? ''
          : formatRuleHover(rule, diagnostic.severity <= vscode.DiagnosticSeverity.Warning);
      };
      const diagnostics = vscode.languages.getDiagnostics(uri).filter(({ range }) => range.contains(position));
      const texts = new Set(await Promise.all(diagnostics.map(describe)));
      const contents = [...texts].filter((text) => text !== '').map((text) => new vscode.MarkdownString(text));
      return contents.length === 0 ? undefined : new vscode.Hover(contents);
    },
  });
}
