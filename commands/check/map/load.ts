/** Loads the modules that `--map` and `--model` name. */
import { FaultlineError, isUsageError } from '../../../src/errors.js';
import { isRecord } from '../../../src/history/is-record.js';
import { usageError } from '../../../src/options/option-spec.js';
import { assertModel } from '../../../src/plugin/define-model.js';
import type { MapFunction } from '../../../runner/formats/map/mapper.js';
import { ownRow, type AnyModel, type ModelRow } from '../../../runner/registry/models.js';
import { noteModelFile } from '../../../runner/shared/plugin-files.js';
import { importIfPlain, preloaded, type Exports, type Importer } from './plain-module.js';

export interface MapModule extends MapFunction {
  /** Whether it still exports `draft`, which the user deletes after a review. */
  readonly isDraft: boolean;
}

const importUrl: Importer = (url) => import(/* @vite-ignore */ url) as Promise<Exports>;

let instances = 0;

/** A map may remember earlier records, so each call loads the module again. Throws a usage error. */
export async function loadMap(path: string): Promise<MapModule> {
  const exported = await exportsOf('map', path);
  const map = [exported.default, exported.map].find((candidate) => typeof candidate === 'function');
  const { decimalMark, draft } = exported;
  if (decimalMark !== undefined && decimalMark !== null && decimalMark !== ',' && decimalMark !== '.')
    throw usageError(
      `--map ${path}: its decimalMark is not ',', '.' or null`,
      "Write: export const decimalMark = ',';",
    );
  if (map !== undefined) return { name: path, map: map as MapFunction['map'], decimalMark, isDraft: draft === true };
  const hint = 'Write: export default (record) => ({ f, key, value, result, start, end });';
  throw usageError(`--map ${path}: it exports no function as its default or as map`, hint);
}

/** Throws a usage error. */
export async function loadModel(path: string): Promise<ModelRow> {
  const exported = await exportsOf('model', path);
  noteModelFile(path);
  const model = [exported.model, exported.default, ...Object.values(exported)].find(isModel);
  if (model !== undefined) return ownRow(assertModel(model));
  const hint = 'Write: export const model = defineModel({ name, operations, init, apply });';
  throw usageError(`--model ${path}: it exports no model`, hint);
}

function isModel(value: unknown): value is AnyModel {
  return isRecord(value) && 'init' in value;
}

async function exportsOf(kind: 'map' | 'model', path: string): Promise<Exports> {
  try {
    const exported =
      preloaded.get(path) ?? (await importIfPlain(path, ++instances, importUrl)) ?? (await importWithHooks(path, kind));
    // The exports of CommonJS are the fields of the default export.
    return { ...exported, ...(Object(exported.default) as Exports) };
  } catch (cause) {
    if (!isUsageError(cause)) throw cause;
    const message = `--${kind} ${path}: ${cause.message}`;
    throw new FaultlineError('bad-option', message, { kind: 'usage', hint: cause.hint, cause });
  }
}

async function importWithHooks(path: string, kind: 'map' | 'model'): Promise<Exports> {
  const { importUserFile } = await import('../../../targets/client-file/import-file.js');
  return importUserFile(path, kind, ++instances);
}
