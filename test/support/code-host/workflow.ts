/** Interprets as much of the Actions syntax as our workflows and action.yml use. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { parse } from 'yaml';

export type Values = Readonly<Record<string, string>>;

interface Step {
  readonly uses?: string;
  readonly with?: Values;
}

export interface Workflow {
  readonly on: object;
  readonly jobs: Record<string, { readonly if: string; readonly permissions: Values; readonly steps: readonly Step[] }>;
}

interface Action {
  readonly inputs: Record<string, { readonly default?: string }>;
  readonly runs: { readonly main: string };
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

/** The script that a runner starts, relative to the action's folder. */
export const ACTION_MAIN = ACTION.runs.main;

/** Returns the variables in which a runner passes a workflow's inputs to our action. */
export function getInputVariables(given: Values, context: Values): Values {
  for (const name of Object.keys(given)) assert.ok(name in ACTION.inputs, `the action has no input named ${name}`);
  const variables = Object.entries(ACTION.inputs).map(([name, input]): [string, string] => [
    `INPUT_${name.toUpperCase()}`,
    expand(given[name] ?? input.default ?? '', context),
  ]);
  return Object.fromEntries(variables);
}
