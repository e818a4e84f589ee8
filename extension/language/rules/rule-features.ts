/** Answers the language server's requests about rules, for all open documents. */

import path from 'node:path';
import {
  CancellationToken,
  type CodeAction,
  type CodeActionParams,
  type CodeLens,
  CodeLensRefreshRequest,
  Command,
  type CompletionItem,
  type Connection,
  type Diagnostic,
  type ExecuteCommandParams,
  type Location,
  LSPErrorCodes,
  MessageType,
  type Position,
  Range,
  ResponseError,
  TextDocumentEdit,
} from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { getErrorMessage, HubError, onHubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { projectPaths } from '../../../core/client/project/project-directory';
import { hasPatterns, type Rule, RULES_CONFIG_FILE } from '../../../core/rules/formats/model';
import { getDocumentPath, isWithinFolder } from './document-projects';
import type { ConnectedEditor } from './editor';
import { DIAGNOSTIC_SOURCE, RULES_CHANGED_NOTIFICATION } from './editor-protocol';
import { createIgnoreEdit } from './ignore-edit';
import { OpenFile } from './open-file';
import { toFileLocation } from './positions';
import { getProblemDiagnostics } from './problem-diagnostics';
import {
  getViolationFixes,
  type IgnoreArguments,
  type OpenArguments,
  RULE_COMMANDS,
  type TurnOffArguments,
} from './quick-fixes';
import { getRuleCompletions } from './rule-completion';
import { findRuleProblems, locateRuleFile, matchesSavedConfig, parseRuleDocument } from './rule-document';
import { findRuleMatches, formatMatchCount, getRuleMatchKey, type MatchList } from './rule-matches';
import { getViolationDiagnostics } from './violation-diagnostics';
import { type WatchedProject, WatchedProjects } from './watched-projects';

const MAX_LISTED_MATCHES = 1000;

/** What the rule features need from the server. */
export interface ServerState {
  readonly getEditor: () => ConnectedEditor;
  /** Schedules new diagnostics for a document. */
  readonly recheck: (uri: string) => void;
  /** Whether a document is waiting for its diagnostics. */
  readonly isBusy: () => boolean;
  /** Aborts when the server shuts down. */
  readonly signal: AbortSignal;
}

export class RuleFeatures {
  private readonly files = new Map<string, OpenFile>();
  /** The last search for each open rule file. */
  private readonly searches = new Map<string, { readonly key: string; readonly matches: MatchList }>();
  private readonly gitQueue = new SerialQueue();
  readonly projects = new WatchedProjects({
    rulesChanged: (root) => {
      this.recheckAll();
      if (this.server.getEditor().isExtension)
        void this.connection.sendNotification(RULES_CHANGED_NOTIFICATION, { root });
    },
    gitChanged: () => this.refreshAll(),
  });

  constructor(
    private readonly connection: Connection,
    private readonly server: ServerState,
  ) {}

  open(document: TextDocument): void {
    const file = getDocumentPath(document.uri);
    if (file === undefined) return;
    const { projects, gitQueue } = this;
    const trusts = (root: string): boolean => this.server.getEditor().trusts(root);
    const log = (message: string): void => this.connection.console.warn(message);
    this.files.set(document.uri, new OpenFile(document, file, { projects, gitQueue, trusts, log }));
  }

  close(uri: string): void {
    this.files.delete(uri);
    this.searches.delete(uri);
    const files = [...this.files.values()];
    this.projects.keepOnly((root) => files.some((file) => isWithinFolder(root, file.path)));
  }

  /**
   * Refreshes what a save can change: what a rule matches, which files Git ignores, and whether Git sees a file as
   * moved.
   */
  onSaved(uri: string): void {
    const file = this.files.get(uri);
    if (/\/\.git(?:ignore|attributes)$/.test(uri)) this.refreshAll();
    else if (file !== undefined) this.refresh([file]);
  }

  recheckAll(): void {
    for (const uri of this.files.keys()) this.server.recheck(uri);
  }

  /** Reads every open file's previous versions again. */
  refreshAll(): void {
    this.refresh([...this.files.values()]);
  }

  async getDiagnostics(uri: string): Promise<Diagnostic[]> {
    const file = this.files.get(uri);
    if (file === undefined) return [];
    const results = await file.check();
    // If the file was closed in the meantime, don't load its projects again.
    if (this.files.get(uri) !== file) return [];
    const problems = file.projects.flatMap((project) => findRuleProblems(file.document, project, file.path));
    return [
      ...getProblemDiagnostics(file.document, problems),
      ...getViolationDiagnostics(file.document, results, !this.server.getEditor().isExtension),
    ];
  }

  async getCodeActions(params: CodeActionParams): Promise<CodeAction[]> {
    const file = this.files.get(params.textDocument.uri);
    // Editors ask whenever the cursor moves, so check the file only if one of our diagnostics is at the cursor.
    if (file === undefined || !params.context.diagnostics.some(({ source }) => source === DIAGNOSTIC_SOURCE)) return [];
    const findOpenConfig = (root: string): TextDocument | undefined => this.findOpenConfig(root);
    const context = {
      document: file.document,
      editor: this.server.getEditor(),
      findOpenConfig,
      planFix: file.planFix.bind(file),
    };
    return getViolationFixes(await file.check(), params, context);
  }

  /** @returns undefined if the document isn't a rule file */
  getCompletions(uri: string, position: Position): CompletionItem[] | undefined {
    const document = this.findRuleFile(uri)?.document;
    return document && getRuleCompletions(document, position, this.server.getEditor().hasCompletionSnippets);
  }

  /**
   * Returns the lens that counts a rule's matches. It gets its title in `resolveCodeLens`, because the editor can
   * cancel that step while the user is still typing.
   */
  getCodeLenses(uri: string): CodeLens[] {
    return this.findSearchableRule(uri) === undefined ? [] : [{ range: Range.create(0, 0, 0, 0), data: uri }];
  }

  async resolveCodeLens(lens: CodeLens, token: CancellationToken): Promise<CodeLens> {
    const uri = String(lens.data);
    const searchableRule = this.findSearchableRule(uri);
    if (searchableRule === undefined) throw new ResponseError(LSPErrorCodes.ContentModified, 'The rule has changed.');

    const key = getRuleMatchKey(searchableRule.rule);
    const cachedSearch = this.searches.get(uri);
    const search = async (): Promise<string> => {
      const matches =
        cachedSearch?.key === key
          ? cachedSearch.matches
          : await this.search(searchableRule.project, searchableRule.rule, token);
      if (matches === undefined) throw new ResponseError(LSPErrorCodes.RequestCancelled, 'The search was canceled.');
      this.searches.set(uri, { key, matches });
      return formatMatchCount(searchableRule.rule, matches);
    };

    // Clicking the lens repeats the search, and shows the error.
    const title = await search().catch(onHubError(() => "Couldn't count the matches"));
    return { ...lens, command: Command.create(title, RULE_COMMANDS.showMatches, { uri }) };
  }

  async findMatches(uri: string, token: CancellationToken): Promise<Location[] | undefined> {
    const searchable = this.findSearchableRule(uri);
    if (searchable === undefined) return undefined;
    const matches = await this.search(searchable.project, searchable.rule, token);
    return matches?.listed.map(({ file, line, column, endColumn }) => ({
      uri: toFileLocation(searchable.project.root, file).uri,
      range: Range.create(line - 1, column - 1, line - 1, endColumn - 1),
    }));
  }

  async execute({ command, arguments: allArguments }: ExecuteCommandParams): Promise<void> {
    const args: unknown = allArguments?.[0];
    const editor = this.server.getEditor();
    try {
      if (command === RULE_COMMANDS.ignore) await this.ignore(args as IgnoreArguments);
      else if (command === RULE_COMMANDS.turnOff) await this.turnOff(args as TurnOffArguments);
      else if (command === RULE_COMMANDS.showMatches) await this.showMatches((args as { readonly uri: string }).uri);
      else if (command === RULE_COMMANDS.open) {
        const { root, file, line } = args as OpenArguments;
        await editor.showLocation(toFileLocation(root, file, line), root);
      }
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      await editor.showMessage(error.message, MessageType.Error);
    }
  }

  private async search(project: WatchedProject, rule: Rule, token: CancellationToken): Promise<MatchList | undefined> {
    const options = { limit: MAX_LISTED_MATCHES, isBusy: this.server.isBusy, token };
    return (await findRuleMatches(project, [rule], options))?.[0];
  }

  private async ignore({ uri, version, root, rule: id, line }: IgnoreArguments): Promise<void> {
    const prompt = 'Why is this an exception? The reason is saved in a comment.';
    const reason = await this.server.getEditor().askReason({ title: `Ignore ${id}`, prompt });
    if (reason === undefined) return;
    const document = this.files.get(uri)?.document;
    const rule = this.projects.get(root).rules.set.rules.find((candidate) => candidate.id === id);
    const edit = rule && document?.version === version ? createIgnoreEdit(document, rule, line, reason) : undefined;
    if (edit === undefined) throw new HubError('bad_data', 'The file or the rule has changed. Try again.');
    await this.connection.workspace.applyEdit({ documentChanges: [TextDocumentEdit.create({ uri, version }, [edit])] });
  }

  private async turnOff({ root, ...scope }: TurnOffArguments): Promise<void> {
    const editor = this.server.getEditor();
    if (!editor.trusts(root))
      throw new HubError('config', "To turn off a rule, open its project's folder and trust it.");
    const config = this.findOpenConfig(root);
    if (config !== undefined && !matchesSavedConfig(config, this.projects.get(root))) {
      throw new HubError('config', `${RULES_CONFIG_FILE} has unsaved changes. Save it and try again.`);
    }

    const prompt = `Why doesn't this rule apply here? The reason is saved in ${RULES_CONFIG_FILE}.`;
    const reason = await editor.askReason({ title: `Turn Off ${scope.rule}`, prompt });
    if (reason === undefined) return;

    // Load the modules that write files and reach the hub on demand, because most sessions only check.
    const { changeRules } = await import('./change-rules');
    const context = { paths: projectPaths(root), env: process.env, signal: this.server.signal };
    const warnings = await changeRules(context, { kind: 'turn off', rule: scope.rule, reason, paths: scope.paths });
    this.projects.getFresh(root);
    await editor.showMessage(`Turned off ${scope.rule} in ${RULES_CONFIG_FILE}. ${warnings.join(' ')}`.trim());
  }

  private async showMatches(uri: string): Promise<void> {
    const locations = await this.findMatches(uri, CancellationToken.None);
    const root = this.findRuleFile(uri)?.project.root;
    this.refreshLenses();
    if (locations !== undefined && root !== undefined)
      await this.server.getEditor().showLocations({ uri, locations }, root);
  }

  private refresh(files: readonly OpenFile[]): void {
    for (const file of files) {
      file.refreshBaselines().then(
        () => this.server.recheck(file.document.uri),
        (error: unknown) => this.connection.console.error(getErrorMessage(error)),
      );
    }
    this.refreshLenses();
  }

  private refreshLenses(): void {
    this.searches.clear();
    if (this.server.getEditor().capabilities.workspace?.codeLens?.refreshSupport !== true) return;
    this.connection.sendRequest(CodeLensRefreshRequest.type).catch(() => undefined);
  }

  private findOpenConfig(root: string): TextDocument | undefined {
    return [...this.files.values()].find((file) => file.path === path.join(root, RULES_CONFIG_FILE))?.document;
  }

  private findRuleFile(uri: string) {
    const file = this.files.get(uri);
    const location = file?.projects.map((project) => locateRuleFile(project, file.path)).find(Boolean);
    return file && location && { ...location, document: file.document };
  }

  /**
   * Finds the rule in a document, if its matches can be searched for. The project must be trusted, because searching
   * runs Git to list its files.
   */
  private findSearchableRule(uri: string) {
    const ruleFile = this.findRuleFile(uri);
    if (ruleFile === undefined || !this.server.getEditor().trusts(ruleFile.project.root)) return undefined;
    const { rule } = parseRuleDocument(ruleFile.document, ruleFile);
    return rule && (hasPatterns(rule) || rule.scope === 'globs') ? { rule, project: ruleFile.project } : undefined;
  }
}
