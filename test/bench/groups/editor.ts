/**
 * Types in a long file with many rules, in a real VS Code. Measures the time from a keystroke to the underline, also
 * while a rule's matches are being counted, the delay of the extension host's event loop, and the extension's memory.
 * To compare with another version, set CTX_BENCH_BASELINE to a folder in which that version is built.
 */

import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import type { Driver } from '../../integration/extension/support/driver';
import type { ServerInstall, Workbench } from '../../integration/extension/support/workbench';
import { commit, git } from '../../support/git';
import { anonymousMib, cpuMs, listChildProcesses } from '../../support/process-stats';
import { userEnv } from '../../support/processes';
import { writeFiles } from '../../support/rule-project';
import { listSourceFiles } from '../../support/source-files';
import type { Bench } from '../bench';
import { atMost, figureRow, missingRow, type Row } from '../report';
import { median } from '../statistics';
import { CHECKED_RULES } from './check';

const LINES = 10_000;
const RULE_COUNT = 200;
const RECORD_COUNT = 320;
const CITATION_COUNT = 100;
/** Copies of our source files, which make a count of the matches outlast a round of typing. */
const SOURCE_COPIES = 4;
const COUNTED_TITLE = 'Count this';
const KEYSTROKE_INTERVAL_MS = 100;
/** Only the last keystroke makes this text a violation. */
const TYPED = '// a forbidden';
const ERROR = '.editor-instance .squiggly-error';

/**
 * A second extension, which shares the extension host. For each 100 ms, it logs the longest event loop delay and
 * the CPU time used. A delay that is longer than that CPU time was spent waiting, usually for a free core.
 */
const PROBE = `exports.activate = () => {
  const delay = require('node:perf_hooks').monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  require('node:fs').writeFileSync(__dirname + '/pid', String(process.pid));
  let usage = process.cpuUsage();
  setInterval(() => {
    const { user, system } = process.cpuUsage(usage);
    usage = process.cpuUsage();
    require('node:fs').appendFileSync(__dirname + '/cpu', (user + system) / 1e3 + '\\n');
    require('node:fs').appendFileSync(__dirname + '/delays', delay.max / 1e6 + '\\n');
    delay.reset();
  }, 100);
};`;
const PROBE_MANIFEST = {
  name: 'probe',
  publisher: 'bench',
  version: '1.0.0',
  engines: { vscode: '^1.0.0' },
  main: 'probe.js',
  activationEvents: ['*'],
  extensionKind: ['workspace'],
};

/** Runs in the window, and records the time from the last keystroke to each new underline. */
const RECORD_LATENCIES = `{
  let lastKey = 0, wasShown = false;
  globalThis.latencies = [];
  addEventListener('keydown', (event) => (lastKey = event.timeStamp), true);
  globalThis.observer?.disconnect();
  globalThis.observer = new MutationObserver(() => {
    const isShown = document.querySelector('${ERROR}') !== null;
    if (isShown && !wasShown) latencies.push(performance.now() - lastKey);
    wasShown = isShown;
  });
  observer.observe(document.querySelector('.editor-instance .view-overlays'), { subtree: true, childList: true });
}`;

export interface ServerScript {
  readonly CURRENT_VERSION: string;
  readonly serverObstacle: () => string | undefined;
  readonly ensureServer: (version: string) => ServerInstall;
  readonly ensureChrome: () => string;
}

/** Each rule has its own pattern. Every tenth rule is a `require` rule, which has to search the whole file. */
function createProject(dir: string, home: string): void {
  const rules = Array.from({ length: RULE_COUNT - 2 }, (_, index) => {
    const [name = '', forbid = ''] = CHECKED_RULES[index % CHECKED_RULES.length] ?? [];
    const setting = index % 10 === 0 ? `require: '(?i)license ${index}\\b'` : `forbid: '${forbid}|unused${index}'`;
    return [`.context/rules/${name}-${index}.md`, `---\nglobs: '*.txt'\n${setting}\n---\n# Follow ${name}\n`] as const;
  });
  const sources = listSourceFiles().map((file) => fs.readFileSync(file, 'utf8'));
  const spacing = LINES / CITATION_COUNT;
  const lines = sources
    .flatMap((text) => text.split('\n'))
    .map((line, index) => (index % spacing === 0 ? `// See ADR-${index / spacing + 1}.` : line));
  const records = Array.from({ length: RECORD_COUNT }, (_, index) => {
    const text = `Record ${index + 1} has this sentence, and names \`copy0/${index}.src\`. `.repeat(80);
    return `## [2026-01-05] Record ${index + 1}\n\n${text}\n\n**Source**: docs/adr/${index + 1}-record.md\n`;
  });
  const copies = sources.flatMap((text, index) =>
    Array.from({ length: SOURCE_COPIES }, (_, copy) => [`copy${copy}/${index}.src`, text] as const),
  );
  writeFiles(
    { dir },
    {
      ...Object.fromEntries(rules),
      ...Object.fromEntries(copies),
      '.context/DECISIONS.md': `# Decisions\n\n${records.join('\n')}`,
      '.context/rules.yml': '',
      // The pattern has no literal text, so the search can't skip any line.
      '.context/rules/counted.md': `---\nforbid: '[a-z]{19}\\d{3}'\nseverity: error\n---\n# ${COUNTED_TITLE}\n`,
      '.context/rules/typed.md': "---\nforbid: 'a forbidden$'\nseverity: error\n---\n# Don't type this\n",
      // Plain text, so that no other language server competes for the CPU.
      // Its first line breaks the counted rule, which puts that rule at the top of the view.
      'long.txt': `${'x'.repeat(19)}123\n${lines.slice(0, LINES - 1).join('\n')}\n`,
    },
  );
  const repository = { dir, env: userEnv(home) };
  git(repository, 'init', '-q');
  commit(repository);
}

/**
 * Puts the extension and the probe in one folder. In a browser, VS Code uses only one `extensionDevelopmentPath`, but
 * loads every extension in that folder.
 */
function createExtensionFolder(dir: string, build: string): void {
  writeFiles({ dir }, { 'probe/probe.js': PROBE, 'probe/package.json': JSON.stringify(PROBE_MANIFEST) });
  for (const name of ['package.json', 'dist', 'media']) {
    fs.cpSync(path.join(build, name), path.join(dir, 'ctx-hub', name), { recursive: true });
  }
}

async function typeAndUndo({ keyboard }: Page, waitFor: (state: 'visible' | 'detached') => Promise<void>) {
  await keyboard.type(TYPED, { delay: KEYSTROKE_INTERVAL_MS });
  await waitFor('visible');
  await keyboard.press('Enter');
  await keyboard.press('ArrowLeft');
  await keyboard.press('Backspace');
  await waitFor('detached');
  await keyboard.press('ArrowRight');
}

/** Each figure's name, unit and goal. */
const FIGURES = {
  latency: ['keystroke to underline, median', 'ms', 300],
  slowest: ['keystroke to underline, slowest', 'ms', 300],
  countingLatency: ['keystroke to underline while counting, median', 'ms', 300],
  countingSlowest: ['keystroke to underline while counting, slowest', 'ms'],
  countingCpu: ['CPU time of the rule processes per round while counting', 'ms'],
  count: ["opening a rule's page until its matches are counted", 'ms'],
  delay: ['longest extension host delay per 100 ms, median', 'ms', 16],
  longestDelay: ['longest extension host delay', 'ms', 50],
  hostCpu: ['most CPU time of the extension host per 100 ms', 'ms'],
  hostMemory: ['memory of the extension host while typing, median', 'MiB'],
  ruleMemory: ['memory of the rule processes while typing, median', 'MiB'],
  processes: ['rule processes', ''],
  memory: ["memory of the extension host and rule processes, with a rule's page open", 'MiB'],
  countingMemory: ['the same memory after typing while counting', 'MiB'],
} satisfies Record<string, readonly [name: string, unit: string, max?: number]>;

type Figures = Readonly<Record<keyof typeof FIGURES, number>>;

async function measureWindow(window: Driver, extensions: string, rounds: number): Promise<Figures> {
  const { page } = window;
  // The workbench can take minutes to load on a busy machine.
  page.setDefaultTimeout(240_000);
  await window.ready();
  await window.openFile('long.txt');
  await window.status(new RegExp(`${RULE_COUNT} rules`));
  await page.keyboard.press('Control+End');
  const waitFor = (state: 'visible' | 'detached'): Promise<void> => page.locator(ERROR).waitFor({ state });
  // The first round waits for the language server to start, so it isn't measured.
  await typeAndUndo(page, waitFor);
  page.setDefaultTimeout(60_000);
  const measureTyping = async (startRound: () => Promise<void> | void): Promise<number[]> => {
    await page.evaluate(RECORD_LATENCIES);
    for (let round = 0; round < rounds; round++) {
      await startRound();
      await typeAndUndo(page, waitFor);
    }
    return page.evaluate<number[]>('latencies');
  };
  const readProbe = (name: string): number[] =>
    fs
      .readFileSync(path.join(extensions, 'probe', name), 'utf8')
      .trim()
      .split('\n')
      .map(Number);
  const [host = 0] = readProbe('pid');
  const sum = (pids: readonly number[], read: (pid: number) => number | undefined): number =>
    pids.reduce((total, pid) => total + (read(pid) ?? NaN), 0);
  const typingChildren = listChildProcesses(host, extensions);
  // One sample says little, because it depends on when the garbage collector last ran.
  const hostMemories: number[] = [];
  const ruleMemories: number[] = [];
  const before = readProbe('delays').length;
  const latencies = await measureTyping(() => {
    hostMemories.push(sum([host], anonymousMib));
    ruleMemories.push(sum(typingChildren, anonymousMib));
  });
  const delays = readProbe('delays').slice(before);
  const hostCpuTimes = readProbe('cpu').slice(before);

  await page.locator('.statusbar-item', { hasText: `${RULE_COUNT} rules` }).click();
  await window.row(COUNTED_TITLE).click();
  const countStart = performance.now();
  await window.webview.getByText(/match(es)? in this project/).waitFor();
  const count = performance.now() - countStart;
  const children = listChildProcesses(host, extensions);
  const memory = sum([host, ...children], anonymousMib);

  await window.palette('Move Editor into Next Group', 'View');
  await page.locator('.tab', { hasText: 'long.txt' }).click();
  await page.locator('.editor-instance .monaco-editor.focused').waitFor();
  await page.keyboard.press('Control+End');
  const cpuBefore = sum(children, cpuMs);
  // Each save starts a count.
  const countingLatencies = await measureTyping(() => page.keyboard.press('Control+S'));
  return {
    latency: median(latencies),
    slowest: Math.max(...latencies),
    count,
    countingLatency: median(countingLatencies),
    countingSlowest: Math.max(...countingLatencies),
    delay: median(delays),
    longestDelay: Math.max(...delays),
    hostCpu: Math.max(...hostCpuTimes),
    hostMemory: median(hostMemories),
    ruleMemory: median(ruleMemories),
    processes: children.length,
    memory,
    countingMemory: sum([host, ...children], anonymousMib),
    countingCpu: (sum(children, cpuMs) - cpuBefore) / rounds,
  };
}

/** @param build a folder with a built extension */
async function measureBuild(workbench: Workbench, build: string, rounds: number): Promise<Figures> {
  const { Driver: Window } = await import('../../integration/extension/support/driver');
  const project = path.join(workbench.dir, 'project');
  const extensions = path.join(workbench.dir, 'development');
  createProject(project, workbench.home);
  createExtensionFolder(extensions, build);
  const payload = [['extensionDevelopmentPath', workbench.uri(extensions)] as const];
  const page = await workbench.openWindow({ open: project, payload });
  return measureWindow(new Window(page, workbench.dir), extensions, rounds);
}

export async function editorGroup(bench: Bench): Promise<readonly Row[]> {
  bench.say('typing in VS Code');
  const script = (await import(pathToFileURL('scripts/programs/vscode-server.mjs').href)) as ServerScript;
  const scenario = `10,000 lines, ${RULE_COUNT} rules, ${CITATION_COUNT} citations`;
  const obstacle = script.serverObstacle();
  if (obstacle !== undefined) return [missingRow({ group: 'editor', name: scenario, against: '', note: obstacle })];
  // Loaded on demand, because the other groups don't need a browser.
  const { openWorkbench } = await import('../../integration/extension/support/workbench');
  const install = script.ensureServer(script.CURRENT_VERSION);
  const chrome = script.ensureChrome();
  const settings = { 'editor.quickSuggestions': { other: false } };
  const baseline = process.env['CTX_BENCH_BASELINE'];
  const builds = ['.', ...(baseline === undefined ? [] : [baseline])].map((dir) => ({ dir, runs: [] as Figures[] }));
  // Alternate between the builds, so that a change in the machine's speed affects both.
  for (let run = 0; run < (bench.quick ? 1 : 3); run++) {
    for (const { dir, runs } of builds) {
      bench.say(`the extension in ${dir}`);
      const workbench = await openWorkbench({ install, chrome, development: true, isMeasured: true, settings });
      runs.push(await measureBuild(workbench, dir, bench.quick ? 5 : 20).finally(workbench.close));
    }
  }
  return Object.entries<readonly [string, string, number?]>(FIGURES).map(([key, [name, unit, max]]) => {
    const [ours = NaN, other] = builds.map(({ runs }) => median(runs.map((figures) => figures[key as keyof Figures])));
    return figureRow({
      group: 'editor',
      name: `${scenario}, ${name}`,
      ours,
      unit,
      durability: '',
      ...(max !== undefined && { goal: atMost(max) }),
      ...(other !== undefined && { against: 'baseline', other, ratio: ours / other }),
    });
  });
}
