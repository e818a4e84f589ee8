/** Interprets as much of the Actions syntax as our workflows and action.yml use. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { parse } from 'yaml';

export type Values = Readonly<Record<string, string>>;

interface Step {
  readonly uses?: string;
  readonly with?: Values;
  readonly run?: string;
  readonly env?: Values;
  readonly 'working-directory'?: string;
}

export interface Workflow {
  readonly on: object;
  readonly jobs: Record<string, { readonly if: string; readonly permissions: Values; readonly steps: readonly Step[] }>;
}

interface Action {
  readonly inputs: Record<string, { readonly default?: string }>;
  readonly runs: { readonly steps: readonly Step[] };
}

interface ActionStep {
  readonly script: string;
  readonly env: Values;
  readonly directory: string;
}

const ACTION = parse(fs.readFileSync('action.yml', 'utf8')) as Action;

/** Evaluates the expressions that our files use: names, strings, comparisons and `||`. */
export function evaluateExpression(expression: string, context: Values): string {
  const read = (term: string): string => /^'(.*)'$/.exec(term)?.[1] ?? context[term] ?? '';
  const values = expression.split('||').map((part) => {
    const [left = '', operator, right = ''] = part.trim().split(' ');
    if (operator === undefined) return read(left);
    return (read(left) === read(right)) === (operator === '==') ? 'true' : '';
  });
  return values.find((value) => value !== '') ?? '';
}

const expand = (value: unknown, context: Values): string =>
  String(value).replaceAll(/\$\{\{(.*?)\}\}/g, (_whole, expression: string) => evaluateExpression(expression, context));

export const expandValues = (values: object, prefix: string, context: Values): Values =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [prefix + name, expand(value, context)]));

/** Returns the steps of our action for the inputs that a workflow passes. */
export function listActionSteps(given: Values, context: Values): ActionStep[] {
  for (const name of Object.keys(given)) assert.ok(name in ACTION.inputs, `the action has no input named ${name}`);
  const defaults = Object.fromEntries(
    Object.entries(ACTION.inputs).map(([name, input]) => [name, input.default ?? '']),
  );
  const inputs = expandValues({ ...defaults, ...given }, 'inputs.', context);
  return ACTION.runs.steps.map((step) => ({
    script: expand(step.run, inputs),
    env: expandValues(step.env ?? {}, '', inputs),
    directory: expand(step['working-directory'] ?? '.', inputs),
  }));
}
