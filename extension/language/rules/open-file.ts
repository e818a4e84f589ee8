/** Checks an open document against the rules of its projects, and keeps the work that the next check can reuse. */

import type { TextDocument } from 'vscode-languageserver-textdocument';
import { BINARY_PROBE_BYTES } from '../../../core/base/decode';
import { HubError, onHubError } from '../../../core/base/errors';
import type { SerialQueue } from '../../../core/base/serial-queue';
import {
  decodeCheckedContent,
  isGeneratedFile,
  resolveExistingPart,
  resolveInstructionFile,
} from '../../../core/client/rules/checked-files';
import { readGitStates } from '../../../core/client/rules/file-git-state';
import { planFixes } from '../../../core/client/rules/plan-fixes';
import { isInSkippedFolder, readWorkingTreeFile } from '../../../core/client/rules/working-tree';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import type { TextFix } from '../../../core/rules/apply-fixes';
import { MAIN_INSTRUCTION_FILE } from '../../../core/rules/base/agent-block';
import { isLfsPointer } from '../../../core/rules/base/lfs';
import { MAX_CHECKED_FILE_BYTES } from '../../../core/rules/base/limits';
import { looksBinary } from '../../../core/rules/base/source-text';
import {
  createIncrementalCheck,
  type IncrementalCheck,
  type RuleViolation,
  type TextCheck,
} from '../../../core/rules/check';
import { hasPatterns } from '../../../core/rules/formats/model';
import { getRulesForPath } from '../../../core/rules/rule-set';
import { findEnclosingProjects } from './document-projects';
import { type FileBaseline, readFileBaseline } from './file-baseline';
import { locateRuleFile } from './rule-document';
import type { WatchedProject, WatchedProjects } from './watched-projects';

export interface OpenFileServices {
  readonly projects: WatchedProjects;
  /** Limits the number of Git processes when many files are open. */
  readonly gitQueue: SerialQueue;
  readonly trusts: (root: string) => boolean;
  readonly log: (message: string) => void;
}

export interface ProjectFindings extends TextCheck {
  readonly project: WatchedProject;
  /** The checked file's path in the project. */
  readonly file: string;
  /** The reason why the file couldn't be checked. */
  readonly failure?: string;
}

interface CheckTarget {
  readonly project: WatchedProject;
  readonly file: string;
  readonly check: IncrementalCheck;
}

/** A file's previous versions, or undefined if the file isn't checked. */
type Baseline = FileBaseline | undefined;

/**
 * Uses the saved file as the baseline when Git can't be used, so the violations that it already has are treated as old.
 */
function readSavedVersion({ project, file }: CheckTarget): Baseline {
  try {
    if (isInSkippedFolder(file)) return undefined;
    const text = decodeCheckedContent(readWorkingTreeFile(project.realRoot, file, MAX_CHECKED_FILE_BYTES));
    return { previous: text === undefined ? [] : [text] };
  } catch (error) {
    if (error instanceof HubError) return { previous: [] };
    throw error;
  }
}

function runCheck({ project, file, check }: CheckTarget, text: string, baseline: FileBaseline): ProjectFindings {
  try {
    if (Buffer.byteLength(text) > MAX_CHECKED_FILE_BYTES) {
      throw new HubError('too_large', `The file is larger than ${MAX_CHECKED_FILE_BYTES / 1024 / 1024} MiB.`);
    }

    // A file that hasn't moved is checked under one name, which differs from its path if AGENTS.md links to it.
    const movedFrom = (baseline.previousPaths ?? []).filter((path) => path !== file);
    const textCheck = check(
      text,
      baseline.previous,
      movedFrom.length > 0 ? baseline : { ...baseline, previousPaths: [] },
    );
    if (movedFrom.length === 0) return { project, file, ...textCheck };

    // After a move, the violations of a rule that didn't apply to the previous path are new.
    const previousPathsInProject = movedFrom.filter((path) => !path.startsWith('../'));
    const previousRules = new Set(previousPathsInProject.flatMap((path) => getRulesForPath(project.rules.set, path)));
    const violations = textCheck.violations.map((violation) =>
      previousRules.has(violation.rule) ? violation : { ...violation, isNew: true },
    );
    return { project, file, ...textCheck, violations };
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { project, file, violations: [], ignores: [], failure: error.message };
  }
}

export class OpenFile {
  /** Undefined for a project that has nothing to check in this file. */
  private readonly targets = new WeakMap<WatchedProject, CheckTarget | undefined>();
  private readonly baselines = new Map<string, Promise<Baseline>>();

  constructor(
    readonly document: TextDocument,
    readonly path: string,
    private readonly services: OpenFileServices,
  ) {}

  /** The projects that contain the file, nearest first. */
  get projects(): WatchedProject[] {
    return findEnclosingProjects(this.path).map((root) => this.services.projects.get(root));
  }

  /** Checks the text that the document has when the returned promise resolves. */
  async check(): Promise<ProjectFindings[]> {
    const targets = this.getTargets();
    const baselines = await Promise.all(targets.map((target) => this.getBaseline(target)));
    const text = targets.length === 0 ? '' : this.document.getText();
    if (looksBinary(Buffer.from(text.slice(0, BINARY_PROBE_BYTES))) || isLfsPointer(text)) return [];

    const results: ProjectFindings[] = [];
    for (const [index, target] of targets.entries()) {
      const baseline = baselines[index];
      if (baseline !== undefined && !isGeneratedFile(target.file, text)) results.push(runCheck(target, text, baseline));
    }
    return results;
  }

  /** @throws HubError if the fix isn't safe */
  async planFix(violation: RuleViolation): Promise<TextFix> {
    const { gitQueue, trusts } = this.services;
    const { projects } = this;
    const file = resolveExistingPart(this.path);
    const trustedProject = projects.find(({ root }) => trusts(root));
    const repository = trustedProject && findRepositoryRoot(trustedProject.realRoot);
    const getGitState = await gitQueue.run(() => readGitStates(repository, [file]));
    return planFixes({
      file,
      content: this.document.getText(),
      violations: [violation],
      isSelected: ({ id }) => id === violation.rule.id,
      projects: projects.map(({ realRoot, rules }) => ({ root: realRoot, rules })),
      git: getGitState(file),
    });
  }

  /** Asks Git again. Checks keep using the previous answer in the meantime, so typing never waits for Git. */
  async refreshBaselines(): Promise<void> {
    const targets = this.getTargets().filter(({ project }) => this.services.trusts(project.root));
    const roots = targets.map(({ project }) => project.root);
    for (const root of this.baselines.keys()) {
      if (!roots.includes(root) && this.services.trusts(root)) this.baselines.delete(root);
    }
    for (const target of targets) {
      const baseline = await this.readBaseline(target);
      this.baselines.set(target.project.root, Promise.resolve(baseline));
    }
  }

  private getTargets(): CheckTarget[] {
    const targets: CheckTarget[] = [];
    for (const project of this.projects) {
      if (!this.targets.has(project)) this.targets.set(project, this.createTarget(project));
      const target = this.targets.get(project);
      if (target !== undefined) targets.push(target);
    }
    return targets;
  }

  private createTarget(project: WatchedProject): CheckTarget | undefined {
    const { set, isRuleFile } = project.rules;
    // `ctx check` doesn't follow symbolic links, so a linked file is checked under its real path.
    const file = toRelativePath(project.realRoot, resolveExistingPart(this.path));
    const isOutsideProject = /^(?:\.\.\/|[a-z]:\/)/i.test(file); // Such as `../a.ts` or `D:/a.ts`.
    if (isOutsideProject || isRuleFile(file)) return undefined;
    // A new rule file isn't on disk until it is saved.
    if (locateRuleFile(project, this.path) !== undefined) return undefined;
    const rules = getRulesForPath(set, file);
    if (!rules.some(hasPatterns)) return undefined;
    const name = file === resolveInstructionFile(project.realRoot) ? MAIN_INSTRUCTION_FILE : file;
    return { project, file, check: createIncrementalCheck(set, name, rules) };
  }

  private getBaseline(target: CheckTarget): Promise<Baseline> {
    const baseline = this.baselines.get(target.project.root) ?? this.readBaseline(target);
    this.baselines.set(target.project.root, baseline);
    return baseline;
  }

  private async readBaseline(target: CheckTarget): Promise<Baseline> {
    const { gitQueue, trusts, log } = this.services;
    if (!trusts(target.project.root)) return readSavedVersion(target);
    return gitQueue
      .run(() => readFileBaseline(target.project.realRoot, target.file))
      .catch(
        onHubError(({ message }) => {
          log(`Comparing ${this.path} with its saved version instead of HEAD. ${message}`);
          return readSavedVersion(target);
        }),
      );
  }
}
