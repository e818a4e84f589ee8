/** What the editor lets `ctx` do: set up agents outside the editor, and import what a team has written already. */
import * as vscode from 'vscode';
import { plural } from '../../core/quantity';
import type { HubService } from '../hub/hub-service';
import type { Project } from '../project/project';
import type { Projects } from '../project/projects';
import { inform, offer, tick } from '../shared/editor';
import { messageOf } from '../../core/errors';
import type { App } from './app';

/** Folders of the projects for which the user was asked. */
const ASKED = 'agentsAsked';
const SETUP_TIMEOUT_MS = 20_000;

interface Installed {
  /** The files that it changed or, with `--dry-run`, would change. */
  readonly changed: readonly string[];
  /** What the user has to do, so that agents outside the editor can start `ctx`. */
  readonly next: string | null;
}

const install = ({ hub }: App, { paths }: Project, ...more: readonly string[]): Promise<Installed> =>
  hub.ask(paths.root, ['agent', '--install', ...more], SETUP_TIMEOUT_MS);

const namesOf = (files: readonly string[]): string =>
  files.map((file) => vscode.workspace.asRelativePath(file, false)).join(', ');

export async function setUpAgents(app: App, project: Project): Promise<void> {
  const { changed, next } = await install(app, project);
  if (next !== null) {
    void inform(`Agents outside the editor cannot start ctx yet. ${next}`, {
      title: 'Copy',
      run: () => vscode.env.clipboard.writeText(next.replace(/^[^:]+: /, '')),
    });
  }
  const { name } = project;
  tick(
    changed.length === 0
      ? `The AI agents of ${name} are already set up`
      : `AI agents set up for ${name}: ${namesOf(changed)}`,
  );
}

/** Once for each project: what the repository has already, and agents that nobody has set up. */
export async function firstOffers(app: App, project: Project): Promise<void> {
  const { globalState } = app.context;
  const asked = globalState.get<readonly string[]>(ASKED, []);
  if (project.connection === undefined || asked.includes(project.id)) return;
  await globalState.update(ASKED, [...asked.slice(-200), project.id]);
  try {
    const count = freshIn(await importWith(app, project)).length;
    if (count > 0) {
      const found = plural(count, 'decision or rule', 'decisions and rules');
      const what = `${project.name} has ${found} that other projects and AI agents cannot find yet.`;
      void inform(what, offer('Import…', 'ctxHub.importEntries'));
    }
    const { changed } = await install(app, project, '--dry-run');
    if (changed.length === 0) return;
    const question = 'Let AI agents in this project search what other projects share?';
    const setUp = offer('Set Up AI Agents', 'ctxHub.setUpAgents', project.id);
    await inform(`${question} This changes ${namesOf(changed)}.`, setUp);
  } catch (error) {
    app.log.error(`${project.name}: could not check what to offer: ${messageOf(error)}`);
  }
}

/** Registers `ctx mcp` of every project in the window with the editor, so that its agents need no configuration. */
export class AgentServers implements vscode.McpServerDefinitionProvider<vscode.McpStdioServerDefinition> {
  readonly #changed = new vscode.EventEmitter<void>();
  readonly onDidChangeMcpServerDefinitions = this.#changed.event;
  /** Folders of the projects that the editor knows. */
  #roots = '';

  constructor(
    private readonly projects: Projects,
    private readonly hub: HubService,
  ) {}

  register(): vscode.Disposable {
    const registration = vscode.lm.registerMcpServerDefinitionProvider('ctxHub.agentServers', this);
    this.projects.onDidChange(() => {
      const roots = this.#served.map(({ id }) => id).join('\n');
      if (roots !== this.#roots) this.#changed.fire();
      this.#roots = roots;
    });
    return vscode.Disposable.from(registration, this.#changed);
  }

  async provideMcpServerDefinitions(): Promise<vscode.McpStdioServerDefinition[]> {
    const served = this.#served;
    if (served.length === 0) return [];
    const { script } = await this.hub.commandLine();
    const env = { ELECTRON_RUN_AS_NODE: '1' };
    return served.map(({ name, paths }) => {
      const { McpStdioServerDefinition } = vscode;
      const words = [script, 'mcp'];
      const server = new McpStdioServerDefinition(`ctx ${name}`, process.execPath, words, env, this.hub.version);
      server.cwd = vscode.Uri.file(paths.root);
      return server;
    });
  }

  /** None in Restricted Mode. */
  get #served(): Projects['all'] {
    return vscode.workspace.isTrusted ? this.projects.all.filter(({ status }) => status.kind !== 'noContext') : [];
  }
}

/** Long enough for thousands of records. */
const IMPORT_TIMEOUT_MS = 120_000;

interface Imported {
  readonly entries: readonly {
    readonly source: string;
    readonly type: string;
    readonly added: boolean;
    readonly updated: boolean;
  }[];
  readonly notes: readonly { readonly source: string; readonly text: string; readonly unsure: boolean }[];
}

/** Some files may be faulty. Their messages are in the answer, and the others come in. */
const importWith = ({ hub }: App, { paths }: Project, ...words: readonly string[]): Promise<Imported> =>
  hub.ask(paths.root, ['import', ...words], IMPORT_TIMEOUT_MS, true);

const freshIn = ({ entries }: Imported): Imported['entries'] =>
  entries.filter(({ added, updated }) => added || updated);

/** One row for each folder with what is new there, and why a person should look. */
function rowsOf(found: Imported): readonly (vscode.QuickPickItem & { readonly files: readonly string[] })[] {
  const fresh = freshIn(found);
  const folderOf = (source: string): string => source.slice(0, source.lastIndexOf('/') + 1) || source;
  return [...new Set(fresh.map(({ source }) => folderOf(source)))].map((folder) => {
    const own = fresh.filter(({ source }) => folderOf(source) === folder);
    const files = [...new Set(own.map(({ source }) => source))];
    const types = [...new Set(own.map(({ type }) => type))];
    const counts = types.map((type) => `${type}s: ${own.filter((entry) => entry.type === type).length}`);
    const unsure = found.notes.filter((note) => note.unsure && files.includes(note.source));
    const detail = unsure.map(({ source, text }) => `${source}: ${text}`).join(' · ');
    const label = files.length === 1 ? (files[0] ?? folder) : folder;
    return { label, description: counts.join(', '), files, picked: true, ...(detail === '' ? {} : { detail }) };
  });
}

/** Shows what `ctx import` finds, as a list to choose from, and writes that. */
export async function importEntries(app: App, project: Project): Promise<void> {
  const { name, paths } = project;
  const rows = rowsOf(await importWith(app, project));
  if (rows.length === 0) return inform(`${name} has no decision records or rules for agents that are not here yet.`);
  const picked = await vscode.window.showQuickPick(rows, {
    canPickMany: true,
    title: 'Import into .context',
    placeHolder: 'The originals stay as they are',
  });
  if (picked === undefined || picked.length === 0) return;
  const words = picked.length === rows.length ? ['--yes'] : picked.flatMap(({ files }) => files);
  const count = freshIn(await importWith(app, project, ...words)).length;
  await inform(`Imported into ${name}: ${count}`, {
    title: 'Open',
    run: () => vscode.window.showTextDocument(vscode.Uri.file(paths.files.decision)),
  });
}
