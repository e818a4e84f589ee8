/** Carries the inputs of a workflow over to the one that replaces it, so that an upgrade changes no setting. */

import { parse, stringify } from 'yaml';
import { parseYaml } from '../../base/parse-yaml';

export type Inputs = Readonly<Record<string, unknown>>;

const toMap = (value: unknown): Inputs => (typeof value === 'object' && value !== null ? (value as Inputs) : {});

/** @returns undefined if the text isn't valid YAML */
export function readWorkflow(text: string): Inputs | undefined {
  const document = parseYaml(text);
  return document.errors.length === 0 ? toMap(document.toJS()) : undefined;
}

function readSteps(text: string): Inputs[] {
  const jobs = Object.values(toMap(readWorkflow(text)?.['jobs']));
  return jobs.flatMap((value) => toMap(value)['steps']).map(toMap);
}

/** Finds the inputs of the step that runs one of ctx's jobs. A team may have renamed the job, or added steps. */
export function readStepInputs(text: string, job: string): Inputs {
  const allInputs = readSteps(text).map((step) => toMap(step['with']));
  return allInputs.find((inputs) => inputs['job'] === job) ?? {};
}

const CHECKOUT_ACTION = /^[\w:/.-]*actions\/checkout@[\w./-]+$/;

/** Finds the checkout action that a workflow uses. A team may have pinned it, or its runners may need that version. */
export function readCheckoutAction(text: string): string | undefined {
  const actions = readSteps(text).map((step) => String(step['uses']));
  return actions.find((action) => CHECKOUT_ACTION.test(action));
}

/** Finds the item of a GitLab file that includes ctx's template. */
export function readInclude(text: string): { readonly project: unknown; readonly inputs: Inputs } {
  const items = [readWorkflow(text)?.['include']].flat().map(toMap);
  const isTemplate = ({ file, remote }: Inputs): boolean => String(file ?? remote).endsWith('templates/ctx.yml');
  const item = items.find(isTemplate) ?? items[0];
  return { project: item?.['project'], inputs: toMap(item?.['inputs']) };
}

function formatInput(name: string, value: unknown): string {
  // GitLab reads YAML 1.1, where a bare `no` is false.
  const text = stringify({ [name]: value }, { compat: 'yaml-1.1', lineWidth: 0 }).trim();
  return text.includes('\n') ? `${JSON.stringify(name)}: ${JSON.stringify(value)}` : text;
}

/** A job reaches the hub in one of these ways. */
export const HUB_INPUTS: readonly string[] = ['hub', 'hub-token'];

/**
 * Merges the current file's inputs into the generated ones.
 * @param lines the generated inputs, such as `job: check`
 * @param decided the inputs that the command's options decide, whatever the file has
 */
export function keepInputs(lines: readonly string[], found: Inputs, decided: readonly string[]): string[] {
  const kept = new Map(Object.entries(found).filter(([name, value]) => !decided.includes(name) && value !== null));
  const keepsHub = HUB_INPUTS.some((name) => kept.has(name));

  const merged: string[] = [];
  for (const line of lines) {
    const [name = '', value] = Object.entries(toMap(parse(line)))[0] ?? [];
    if (kept.has(name)) merged.push(kept.get(name) === value ? line : formatInput(name, kept.get(name)));
    else if (!keepsHub || !HUB_INPUTS.includes(name)) merged.push(line);
    kept.delete(name);
  }
  for (const [name, value] of kept) merged.push(formatInput(name, value));
  return merged;
}
