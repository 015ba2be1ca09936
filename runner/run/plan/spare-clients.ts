/**
 * Spare clients work only at times that need many calls at once. One is the contention at the start of a load. The
 * other is the start of a jam, which stops only the calls that are under way, and should meet dozens of them.
 */
import type { Plan } from '../../store/schema.js';
import { isWellKnown } from '../target-traits.js';
import type { Choices } from './choices.js';
import { contenders } from './contention.js';
import type { Load } from './load.js';

/** The number of clients that meet a jam. It stays below the usual limit of 100 connections to a database. */
const IN_JAM = 64;

/** Adds spare clients to a plan, if they can help. The plan must have its schedule. */
export function withSpareClients(plan: Plan, { target, system, workload }: Choices, { served, contends }: Load): Plan {
  if (workload.takesSpareClients !== true) return plan;
  const jams = plan.rounds !== undefined && plan.nemeses.includes('jam') && !isWellKnown(target.traits, system);
  const forJams = jams ? served * Math.floor(IN_JAM / served) : 0;
  const forContention = contends ? contenders(served) : 0;
  const concurrency = Math.max(forJams, forContention);
  return concurrency > plan.concurrency ? { ...plan, concurrency, regularClients: plan.concurrency } : plan;
}
