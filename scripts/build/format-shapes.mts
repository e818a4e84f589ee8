// Prints schemas in the protocol reference's notation, such as `{name, role?: "reader" | "writer", ids: [string]}`.

import * as z from 'zod';

type JsonSchema = z.core.JSONSchema.JSONSchema;

const LINE_WIDTH = 116;

/** Returns the form that the product accepts. A refinement has no JSON Schema, so the page has to describe it. */
const toJsonSchema = (schema: z.ZodType): JsonSchema => z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });

/** @param names replaces the nested shapes that have a name */
function formatShape(schema: JsonSchema, names: ReadonlyMap<string, string> = new Map()): string {
  function formatPart(part: unknown): string {
    const partSchema = typeof part === 'object' ? (part as JsonSchema) : {};
    return names.get(formatShape(partSchema)) ?? formatShape(partSchema, names);
  }

  const values = schema.const === undefined ? schema.enum : [schema.const];
  if (values !== undefined) return values.map((value) => JSON.stringify(value)).join(' | ');
  const variants = schema.anyOf ?? schema.oneOf;
  if (variants !== undefined) return variants.map(formatPart).join(' | ');
  if (schema.type === 'array') return `[${formatPart(schema.items)}]`;
  if (schema.type !== 'object') return [schema.type ?? 'any'].flat().join(' | ').replace('integer', 'number');
  if (schema.properties === undefined) return `{<key>: ${formatPart(schema.additionalProperties)}}`;

  const fields: string[] = [];
  for (const [name, property] of Object.entries(schema.properties)) {
    const label = schema.required?.includes(name) === true ? name : `${name}?`;
    const type = formatPart(property);
    fields.push(type === 'string' ? label : `${label}: ${type}`);
  }
  return `{${fields.join(', ')}}`;
}

/** Returns a code block with one definition for each name. Long definitions wrap after a comma. */
export function formatDefinitions(definitions: Iterable<readonly [name: string, shape: string]>): string {
  const lines: string[] = [];
  for (const [name, shape] of definitions) {
    let line = '';
    for (const piece of `${name} = ${shape}`.split(/(?<=,) /)) {
      if (line === '') line = piece;
      else if (line.length + piece.length < LINE_WIDTH) line += ` ${piece}`;
      else {
        lines.push(line);
        line = `    ${piece}`;
      }
    }
    lines.push(line);
  }
  return ['```text', ...lines, '```'].join('\n');
}

/** @param parts the schemas that the page defines once, and that other definitions refer to by name */
export function formatSchemas(schemas: Record<string, z.ZodType>, parts: Record<string, z.ZodType> = {}): string {
  const names = new Map(Object.entries(parts).map(([name, part]) => [formatShape(toJsonSchema(part)), name]));
  return formatDefinitions(
    Object.entries(schemas).map(([name, schema]) => [name, formatShape(toJsonSchema(schema), names)]),
  );
}
