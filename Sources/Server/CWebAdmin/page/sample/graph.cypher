// The sample graph: birds of Europe. A language model wrote it from memory. It is approximate, and only for trying Martlet.
//
//   (:Bird)-[:IN_FAMILY]->(:Family)    (:Bird)-[:EATS]->(:Food)          (:Bird)-[:HUNTS]->(:Bird)
//   (:Bird)-[:LIVES_IN]->(:Habitat)    (:Bird)-[:WINTERS_IN]->(:Region)
//
// Every node has a name. A bird also has a wingspan in centimetres, a weight in grams, a description, and six traits from 0 to 9:
//
//   [size, life on water, life in the air, hunting of vertebrates, song, length of migration]
//
// Loading it again adds only what is missing. Its nodes have a mark, so it leaves all others alone, and this removes it:
//
//   MATCH (n {sample: 'martlet'}) DETACH DELETE n

// Under each family: name, wingspan, weight, traits, habitats, foods, winter quarters, and then the description.
WITH [
  ['Swifts', [
    ['Common Swift', 45, 40, [2, 0, 9, 0, 1, 9], ['Town'], ['Flying insects'], ['Southern Africa', 'Central Africa'],
      'Sleeps on the wing, and lands only to nest under roofs and in towers.'],
    ['Alpine Swift', 57, 100, [3, 0, 9, 0, 1, 7], ['Mountains', 'Cliffs'], ['Flying insects'], ['West Africa'],
      'A large swift with a white belly that can stay in the air for half a year.'],
    ['Pallid Swift', 44, 41, [2, 0, 9, 0, 1, 6], ['Town', 'Cliffs'], ['Flying insects'], ['West Africa'],
      'A sandy brown swift of southern coasts that often raises two broods.']]],
  ['Swallows', [
    ['Barn Swallow', 33, 19, [1, 0, 8, 0, 4, 9], ['Farmland'], ['Flying insects'], ['Southern Africa', 'Central Africa'],
      'Builds a cup of mud in barns, and skims the meadows with a long forked tail.'],
    ['House Martin', 28, 18, [1, 0, 8, 0, 2, 8], ['Town', 'Cliffs'], ['Flying insects'], ['Southern Africa', 'Central Africa'],
      'Sticks its nest of mud under the eaves, and shows a white rump in flight.'],
    ['Sand Martin', 28, 14, [1, 1, 8, 0, 2, 7], ['River'], ['Flying insects'], ['West Africa'],
      'Colonies dig their tunnels into sandy banks.'],
    ['Crag Martin', 33, 23, [1, 0, 8, 0, 2, 3], ['Mountains', 'Cliffs'], ['Flying insects'], ['Mediterranean'],
      'Glides back and forth along sunny walls of rock.']]],
  ['Nightjars', [
    ['Nightjar', 60, 80, [3, 0, 7, 0, 4, 8], ['Heath'], ['Flying insects'], ['Southern Africa', 'Central Africa'],
      'Hunts moths at night, and lies still by day like a piece of bark.']]],
  ['Cuckoos', [
    ['Cuckoo', 58, 115, [3, 0, 3, 0, 5, 8], ['Reeds', 'Heath'], ['Caterpillars'], ['Central Africa'],
      'Lays its eggs in the nests of other birds, which raise its young.']]],
  ['Falcons', [
    ['Peregrine', 102, 850, [5, 0, 7, 9, 0, 1], ['Cliffs', 'Town'], [], ['Western Europe'],
      'Dives on its prey faster than any other animal, and nests on cliffs and church towers.'],
    ['Hobby', 78, 210, [4, 0, 8, 6, 0, 8], ['Heath', 'Marsh'], ['Flying insects'], ['Southern Africa'],
      'Catches dragonflies and even swifts, and eats on the wing.'],
    ['Kestrel', 75, 200, [4, 0, 6, 8, 0, 2], ['Farmland', 'Town'], ['Rodents', 'Beetles'], ['Western Europe'],
      'Hovers over the verges of roads, watching for voles.'],
    ['Merlin', 58, 190, [3, 0, 6, 9, 0, 3], ['Moor', 'Tundra'], [], ['Western Europe'],
      'A tiny falcon that chases small birds low over open ground.'],
    ['Gyrfalcon', 122, 1400, [6, 0, 6, 9, 0, 1], ['Tundra'], [], ['Northern Europe'],
      'The largest falcon stays in the far north through the dark of winter.']]],
  ['Hawks and eagles', [
    ['Golden Eagle', 210, 4500, [8, 0, 7, 9, 0, 0], ['Mountains', 'Moor'], ['Rabbits and hares', 'Carrion'], ['Northern Europe', 'Alps'],
      'Soars over remote ridges, and returns to the same huge nest for decades.'],
    ['White-tailed Eagle', 220, 5000, [9, 3, 6, 8, 0, 1], ['Lake', 'Shore'], ['Fish', 'Carrion'], ['Northern Europe'],
      'Snatches fish from the surface, on wings as broad as a door.'],
    ['Buzzard', 120, 850, [5, 0, 6, 8, 1, 2], ['Farmland', 'Broadleaf forest'], ['Rodents', 'Rabbits and hares'], ['Western Europe'],
      'Circles over the fields with a mewing call, or waits on a fence post.'],
    ['Honey Buzzard', 135, 750, [5, 0, 6, 2, 0, 8], ['Broadleaf forest'], ['Bees and wasps'], ['West Africa', 'Central Africa'],
      'Digs out the nests of wasps to eat the grubs.'],
    ['Sparrowhawk', 65, 210, [4, 0, 5, 9, 0, 2], ['Conifer forest', 'Garden'], [], ['Western Europe'],
      'Flips over a hedge to surprise small birds.'],
    ['Goshawk', 110, 1000, [5, 0, 5, 9, 0, 0], ['Conifer forest'], ['Rabbits and hares'], ['Central Europe'],
      'A secretive hunter that twists between the trunks at full speed.'],
    ['Red Kite', 160, 1050, [6, 0, 7, 6, 1, 3], ['Farmland'], ['Carrion', 'Rodents'], ['Mediterranean', 'Western Europe'],
      'Steers with a forked red tail, and decorates its nest with rags.'],
    ['Marsh Harrier', 122, 620, [5, 2, 6, 8, 0, 6], ['Reeds', 'Marsh'], ['Rodents', 'Frogs'], ['West Africa', 'Mediterranean'],
      'Glides low over the reeds with its wings raised.'],
    ['Griffon Vulture', 255, 8500, [9, 0, 8, 2, 0, 1], ['Mountains', 'Cliffs'], ['Carrion'], ['Mediterranean'],
      'Rides warm air for hours in search of dead sheep.'],
    ['Bearded Vulture', 265, 6000, [9, 0, 8, 2, 0, 0], ['Mountains'], ['Carrion'], ['Alps'],
      'Drops bones onto rocks, and swallows the pieces.']]],
  ['Ospreys', [
    ['Osprey', 158, 1500, [6, 4, 6, 8, 0, 7], ['Lake'], ['Fish'], ['West Africa'],
      'Plunges feet first for fish, and carries them head forward.']]],
  ['Owls', [
    ['Tawny Owl', 95, 470, [4, 0, 2, 9, 4, 0], ['Broadleaf forest'], ['Rodents'], ['Western Europe', 'Central Europe'],
      'Hoots at night in old woods and parks, and nests in hollow trees.'],
    ['Eagle Owl', 170, 2700, [7, 0, 2, 9, 3, 0], ['Cliffs', 'Mountains'], ['Rabbits and hares', 'Rodents'], ['Central Europe', 'Alps'],
      'A giant with orange eyes that hunts at night, and takes even other birds of prey.'],
    ['Little Owl', 56, 180, [3, 0, 2, 6, 2, 0], ['Orchard', 'Farmland'], ['Beetles', 'Rodents'], ['Mediterranean', 'Western Europe'],
      'Sits on a post in daylight, and bobs when it is alarmed.'],
    ['Long-eared Owl', 95, 290, [4, 0, 3, 9, 2, 2], ['Conifer forest', 'Farmland'], ['Rodents'], ['Central Europe'],
      'Hunts voles at night, and roosts in groups in winter.'],
    ['Snowy Owl', 150, 2000, [6, 0, 3, 9, 1, 2], ['Tundra'], ['Rodents'], ['Northern Europe'],
      'A white owl that breeds only in years with many lemmings.'],
    ['Scops Owl', 55, 90, [2, 0, 2, 2, 3, 7], ['Orchard'], ['Grasshoppers', 'Beetles'], ['West Africa'],
      'Repeats one soft whistle all through warm summer nights.']]],
  ['Barn owls', [
    ['Barn Owl', 89, 320, [4, 0, 3, 9, 1, 0], ['Farmland'], ['Rodents'], ['Western Europe'],
      'Hunts by ear at night, and nests in barns and church towers.']]],
  ['Ducks, geese and swans', [
    ['Mute Swan', 223, 10500, [9, 9, 1, 0, 0, 1], ['Lake', 'River'], ['Water plants'], ['Western Europe'],
      'Arches its white wings to threaten, and hisses near the nest.'],
    ['Whooper Swan', 230, 9500, [9, 8, 2, 0, 2, 4], ['Lake', 'Tundra'], ['Water plants', 'Grass'], ['Western Europe'],
      'Families fly south together, calling like trumpets.'],
    ['Greylag Goose', 163, 3300, [7, 6, 2, 0, 1, 3], ['Marsh', 'Lake'], ['Grass'], ['Western Europe', 'Mediterranean'],
      'The ancestor of the farmyard goose flies in noisy wedges.'],
    ['Barnacle Goose', 138, 1800, [6, 5, 3, 0, 1, 5], ['Tundra', 'Cliffs'], ['Grass'], ['North Sea'],
      'Its chicks jump from Arctic cliffs long before they can fly.'],
    ['Mallard', 90, 1100, [5, 8, 2, 0, 1, 1], ['Lake', 'River'], ['Water plants', 'Seeds'], ['Western Europe', 'Central Europe'],
      'The duck of every pond, whose drake has a glossy green head.'],
    ['Teal', 61, 330, [4, 8, 2, 0, 1, 4], ['Marsh'], ['Seeds', 'Water insects'], ['Western Europe', 'Mediterranean'],
      'A very small duck that springs straight up from the water.'],
    ['Garganey', 62, 380, [4, 8, 2, 0, 1, 8], ['Marsh'], ['Water insects', 'Seeds'], ['West Africa'],
      'A shy duck with a white eyebrow that crosses the Sahara twice a year.'],
    ['Eider', 94, 2200, [6, 9, 1, 0, 1, 1], ['Shore'], ['Shellfish'], ['North Sea'],
      'Dives for mussels, and lines its nest with the warmest down.'],
    ['Goosander', 90, 1500, [6, 9, 2, 6, 0, 3], ['River', 'Lake'], ['Fish'], ['Central Europe'],
      'Grips fish with a saw-edged bill, and nests in hollow trees.']]],
  ['Grouse and partridges', [
    ['Capercaillie', 106, 3200, [7, 0, 0, 0, 3, 0], ['Conifer forest'], ['Buds and needles', 'Berries'], ['Northern Europe', 'Alps'],
      'The cocks fan their tails at dawn, with a song of clicks and pops.'],
    ['Ptarmigan', 57, 480, [4, 0, 0, 0, 1, 0], ['Tundra', 'Mountains'], ['Buds and needles', 'Berries'], ['Northern Europe', 'Alps'],
      'Turns white in winter, and sleeps in a hole in the snow.'],
    ['Grey Partridge', 46, 390, [4, 0, 0, 0, 1, 0], ['Farmland'], ['Seeds', 'Grass'], ['Central Europe'],
      'Lays about fifteen eggs, and would rather run than fly.'],
    ['Quail', 34, 100, [2, 0, 1, 0, 3, 6], ['Farmland', 'Steppe'], ['Seeds'], ['West Africa'],
      'Calls three liquid notes from the corn, and is hardly ever seen.']]],
  ['Herons', [
    ['Grey Heron', 185, 1500, [7, 5, 2, 8, 0, 2], ['River', 'Lake'], ['Fish', 'Frogs'], ['Western Europe'],
      'Stands motionless in the shallows, and then stabs at a fish.'],
    ['Bittern', 130, 1200, [6, 5, 1, 7, 3, 2], ['Reeds'], ['Fish', 'Frogs'], ['Western Europe'],
      'Booms like a foghorn, and hides by pointing its bill at the sky.'],
    ['Little Egret', 92, 450, [5, 5, 2, 7, 0, 3], ['Marsh', 'Shore'], ['Fish', 'Crustaceans'], ['Mediterranean'],
      'A white heron that stirs the mud with its yellow feet.']]],
  ['Storks', [
    ['White Stork', 200, 3400, [8, 2, 6, 6, 0, 8], ['Meadow', 'Town'], ['Frogs', 'Grasshoppers'], ['East Africa', 'Southern Africa'],
      'Nests on roofs and towers, and greets its mate by clattering its bill.'],
    ['Black Stork', 190, 3000, [8, 3, 6, 7, 0, 7], ['Broadleaf forest', 'River'], ['Fish', 'Frogs'], ['East Africa', 'West Africa'],
      'Fishes in quiet forest streams, far from people.']]],
  ['Cranes', [
    ['Crane', 220, 5400, [9, 3, 4, 1, 3, 5], ['Marsh', 'Moor'], ['Seeds', 'Berries'], ['Mediterranean'],
      'Pairs dance in spring, and thousands gather for the journey south.']]],
  ['Bustards', [
    ['Great Bustard', 225, 9000, [9, 0, 1, 1, 0, 1], ['Steppe'], ['Grass', 'Grasshoppers'], ['Mediterranean'],
      'One of the heaviest birds that fly, whose male courts as a ball of white feathers.']]],
  ['Rails', [
    ['Coot', 75, 800, [5, 9, 1, 0, 1, 2], ['Lake'], ['Water plants'], ['Western Europe', 'Central Europe'],
      'A quarrelsome black swimmer with a white shield on its forehead.'],
    ['Water Rail', 41, 120, [3, 5, 0, 2, 2, 2], ['Reeds'], ['Water insects', 'Snails'], ['Western Europe'],
      'Squeals like a piglet from deep in the reeds.'],
    ['Corncrake', 49, 160, [3, 0, 1, 0, 3, 8], ['Meadow'], ['Beetles', 'Snails'], ['Southern Africa', 'East Africa'],
      'Rasps all night from the tall grass of hay meadows.']]],
  ['Grebes', [
    ['Great Crested Grebe', 87, 1000, [5, 9, 1, 7, 1, 2], ['Lake'], ['Fish'], ['Western Europe'],
      'Pairs dance on the water with weed in their bills, and carry the chicks on their backs.'],
    ['Little Grebe', 42, 160, [3, 9, 0, 3, 2, 1], ['Lake', 'Marsh'], ['Water insects', 'Fish'], ['Western Europe'],
      'Dives at the least alarm, and builds a floating nest.']]],
  ['Plovers', [
    ['Lapwing', 84, 230, [4, 2, 4, 0, 3, 3], ['Meadow', 'Farmland'], ['Worms', 'Beetles'], ['Western Europe'],
      'Tumbles over wet fields in spring, and wears a thin crest.'],
    ['Golden Plover', 72, 210, [3, 1, 3, 0, 3, 4], ['Moor', 'Tundra'], ['Worms', 'Beetles'], ['Western Europe'],
      'Spangled with gold, it whistles sadly across the moors.'],
    ['Ringed Plover', 52, 64, [2, 3, 3, 0, 2, 6], ['Shore'], ['Crustaceans', 'Worms'], ['West Africa', 'North Sea'],
      'Feigns a broken wing to lead a fox away from its eggs.']]],
  ['Oystercatchers', [
    ['Oystercatcher', 83, 540, [4, 4, 2, 0, 2, 2], ['Shore'], ['Shellfish', 'Worms'], ['North Sea'],
      'Opens mussels and cockles with a long orange bill.']]],
  ['Sandpipers', [
    ['Curlew', 90, 800, [5, 3, 3, 0, 6, 3], ['Moor', 'Meadow'], ['Worms', 'Crustaceans'], ['North Sea'],
      'Probes the mud with a long curved bill, and has a bubbling song.'],
    ['Snipe', 45, 110, [3, 3, 3, 0, 3, 4], ['Marsh', 'Moor'], ['Worms'], ['Western Europe'],
      'Drums with its tail feathers as it dives through the dusk.'],
    ['Woodcock', 58, 300, [4, 0, 2, 0, 2, 3], ['Broadleaf forest'], ['Worms'], ['Western Europe'],
      'Looks like dead leaves, and feeds in the fields at night.'],
    ['Dunlin', 40, 48, [2, 3, 4, 0, 2, 5], ['Tundra', 'Shore'], ['Worms', 'Snails'], ['North Sea', 'West Africa'],
      'Winter flocks turn over the mudflats like smoke.'],
    ['Bar-tailed Godwit', 75, 300, [4, 3, 5, 0, 1, 8], ['Tundra', 'Shore'], ['Worms', 'Shellfish'], ['West Africa', 'North Sea'],
      'Flies for days without food or rest on its migration.'],
    ['Ruff', 53, 150, [3, 3, 3, 0, 0, 8], ['Marsh', 'Tundra'], ['Water insects', 'Seeds'], ['West Africa'],
      'The males joust in silence, each with a collar of another colour.']]],
  ['Gulls and terns', [
    ['Herring Gull', 144, 1100, [6, 6, 6, 4, 1, 1], ['Shore', 'Town'], ['Fish', 'Shellfish', 'Carrion'], ['North Sea'],
      'Follows fishing boats, nests on roofs and steals chips.'],
    ['Black-headed Gull', 105, 290, [4, 6, 6, 2, 1, 3], ['Lake', 'Marsh'], ['Worms', 'Water insects'], ['Western Europe'],
      'Follows the plough, and loses its dark hood in winter.'],
    ['Kittiwake', 102, 400, [4, 8, 7, 6, 1, 5], ['Cliffs', 'Open sea'], ['Fish'], ['Atlantic'],
      'Calls its own name from narrow ledges above the waves.'],
    ['Arctic Tern', 80, 105, [3, 6, 8, 6, 1, 9], ['Shore', 'Tundra'], ['Fish', 'Crustaceans'], ['Antarctic seas'],
      'Makes the longest migration of all, and sees two summers in each year.'],
    ['Common Tern', 85, 125, [3, 6, 8, 6, 1, 8], ['Shore', 'Lake'], ['Fish'], ['West Africa'],
      'Hovers and dives for small fish, and offers them to its mate.']]],
  ['Skuas', [
    ['Great Skua', 136, 1400, [6, 7, 6, 8, 0, 5], ['Moor', 'Open sea'], ['Fish', 'Carrion'], ['Atlantic'],
      'A pirate that chases other seabirds until they drop their catch.']]],
  ['Auks', [
    ['Puffin', 55, 400, [4, 9, 2, 6, 0, 4], ['Cliffs', 'Open sea'], ['Fish'], ['Atlantic'],
      'Nests in a burrow, and carries a dozen fish at once in its painted bill.'],
    ['Guillemot', 67, 950, [5, 9, 1, 7, 0, 3], ['Cliffs', 'Open sea'], ['Fish'], ['Atlantic', 'North Sea'],
      'Lays one pointed egg on bare rock, and dives deeper than a hundred metres.'],
    ['Razorbill', 65, 700, [4, 9, 1, 7, 0, 3], ['Cliffs', 'Open sea'], ['Fish'], ['Atlantic', 'North Sea'],
      'Flies under water on short wings, and has a white line across its bill.']]],
  ['Gannets', [
    ['Gannet', 172, 3000, [7, 8, 7, 7, 0, 5], ['Cliffs', 'Open sea'], ['Fish'], ['Atlantic'],
      'Folds its wings and dives into the sea like an arrow.']]],
  ['Cormorants', [
    ['Cormorant', 145, 2500, [7, 8, 2, 8, 0, 2], ['Lake', 'Shore'], ['Fish'], ['Western Europe', 'Mediterranean'],
      'Dives for fish, and then holds out its wings to dry.']]],
  ['Petrels', [
    ['Fulmar', 107, 780, [5, 8, 8, 4, 0, 3], ['Cliffs', 'Open sea'], ['Fish', 'Crustaceans'], ['Atlantic'],
      'Glides on stiff wings, and spits stinking oil at intruders.'],
    ['Manx Shearwater', 82, 420, [4, 8, 8, 6, 1, 9], ['Open sea'], ['Fish'], ['Atlantic'],
      'Comes to its burrow only at night, and winters off South America.']]],
  ['Pigeons', [
    ['Wood Pigeon', 77, 500, [4, 0, 3, 0, 3, 2], ['Farmland', 'Garden'], ['Seeds', 'Buds and needles'], ['Western Europe'],
      'Claps its wings as it leaves a tree, and feeds its young on a kind of milk.'],
    ['Rock Dove', 66, 300, [4, 0, 4, 0, 2, 0], ['Cliffs', 'Town'], ['Seeds'], ['Mediterranean', 'Western Europe'],
      'The wild ancestor of the street pigeon nests in sea caves.'],
    ['Turtle Dove', 50, 140, [3, 0, 3, 0, 4, 7], ['Hedges', 'Farmland'], ['Seeds'], ['West Africa'],
      'Purrs from tall hedges on hot days, and has become rare.']]],
  ['Kingfishers', [
    ['Kingfisher', 25, 40, [1, 5, 2, 7, 1, 1], ['River'], ['Fish', 'Water insects'], ['Western Europe'],
      'A flash of blue that dives from a twig, and nests in a tunnel in the bank.']]],
  ['Bee-eaters', [
    ['Bee-eater', 46, 55, [2, 0, 7, 0, 2, 8], ['Steppe', 'River'], ['Bees and wasps', 'Flying insects'], ['Southern Africa', 'West Africa'],
      'Catches bees in the air, and rubs out the sting on a branch.']]],
  ['Hoopoes', [
    ['Hoopoe', 44, 68, [3, 0, 2, 1, 3, 6], ['Orchard'], ['Beetles', 'Grasshoppers'], ['West Africa'],
      'Raises a crest like a fan, and flies like a giant butterfly.']]],
  ['Woodpeckers', [
    ['Great Spotted Woodpecker', 36, 85, [2, 0, 1, 1, 2, 0], ['Broadleaf forest', 'Garden'], ['Beetles', 'Nuts and cones'], ['Central Europe'],
      'Drums on dead branches, and wedges cones into bark to open them.'],
    ['Green Woodpecker', 41, 190, [3, 0, 1, 0, 3, 0], ['Orchard'], ['Ants'], ['Western Europe'],
      'Laughs loudly, and licks ants out of the lawn.'],
    ['Black Woodpecker', 70, 320, [4, 0, 1, 0, 3, 0], ['Conifer forest', 'Broadleaf forest'], ['Ants', 'Beetles'], ['Central Europe'],
      'Carves large holes in which owls and ducks later nest.'],
    ['Wryneck', 26, 37, [1, 0, 1, 0, 3, 6], ['Orchard'], ['Ants'], ['West Africa'],
      'Twists its neck and hisses like a snake when it is cornered.']]],
  ['Shrikes', [
    ['Red-backed Shrike', 26, 30, [1, 0, 3, 4, 3, 9], ['Hedges'], ['Beetles', 'Grasshoppers'], ['Southern Africa'],
      'Keeps a larder of insects spiked on thorns.'],
    ['Great Grey Shrike', 33, 65, [2, 0, 3, 7, 3, 3], ['Heath', 'Moor'], ['Rodents', 'Beetles'], ['Central Europe'],
      'A masked songbird that hunts like a hawk from the top of a bush.']]],
  ['Orioles', [
    ['Golden Oriole', 45, 68, [2, 0, 2, 0, 8, 8], ['Broadleaf forest'], ['Caterpillars', 'Berries'], ['Central Africa', 'Southern Africa'],
      'Bright yellow but hard to see, it sings like a flute from the treetops.']]],
  ['Crows', [
    ['Raven', 130, 1200, [6, 0, 6, 4, 2, 0], ['Mountains', 'Cliffs'], ['Carrion', 'Rodents'], ['Northern Europe', 'Alps'],
      'Rolls over in flight, seemingly for fun, and solves puzzles.'],
    ['Carrion Crow', 95, 510, [5, 0, 3, 3, 1, 0], ['Farmland', 'Town'], ['Carrion', 'Worms'], ['Western Europe'],
      'Drops nuts and shells on the road to crack them.'],
    ['Jackdaw', 70, 230, [4, 0, 4, 1, 2, 1], ['Town', 'Farmland'], ['Seeds', 'Beetles'], ['Western Europe', 'Central Europe'],
      'Pairs for life, and nests in chimneys and old towers.'],
    ['Magpie', 56, 220, [4, 0, 2, 2, 1, 0], ['Garden', 'Hedges'], ['Beetles', 'Carrion'], ['Western Europe', 'Central Europe'],
      'Builds a nest with a roof, and knows itself in a mirror.'],
    ['Jay', 55, 165, [3, 0, 2, 2, 3, 1], ['Broadleaf forest'], ['Nuts and cones', 'Caterpillars'], ['Central Europe'],
      'Buries thousands of acorns each autumn, and so plants oaks.'],
    ['Nutcracker', 55, 175, [3, 0, 2, 1, 1, 1], ['Conifer forest', 'Mountains'], ['Nuts and cones'], ['Alps'],
      'Finds its stores of pine seeds again under deep snow.'],
    ['Alpine Chough', 80, 220, [4, 0, 7, 0, 2, 0], ['Mountains'], ['Grasshoppers', 'Berries'], ['Alps'],
      'Plays in the wind around summits, and begs from climbers.']]],
  ['Tits', [
    ['Great Tit', 24, 18, [1, 0, 1, 0, 6, 0], ['Garden', 'Broadleaf forest'], ['Caterpillars', 'Seeds'], ['Western Europe', 'Central Europe'],
      'Sings two ringing notes, at a higher pitch in noisy cities.'],
    ['Blue Tit', 18, 11, [0, 0, 1, 0, 5, 0], ['Garden', 'Broadleaf forest'], ['Caterpillars', 'Seeds'], ['Western Europe', 'Central Europe'],
      'Hangs upside down from twigs, and once learned to open milk bottles.'],
    ['Coal Tit', 19, 9, [0, 0, 1, 0, 5, 1], ['Conifer forest'], ['Spiders', 'Nuts and cones'], ['Central Europe'],
      'Hides seeds one by one among the needles.'],
    ['Crested Tit', 18, 11, [0, 0, 1, 0, 4, 0], ['Conifer forest'], ['Spiders', 'Nuts and cones'], ['Northern Europe'],
      'Digs its nest in a rotten stump, and never travels far.']]],
  ['Larks', [
    ['Skylark', 33, 38, [1, 0, 5, 0, 9, 3], ['Farmland', 'Steppe'], ['Seeds', 'Beetles'], ['Western Europe', 'Mediterranean'],
      'Sings for minutes on end while it hangs high above the fields.'],
    ['Woodlark', 29, 29, [1, 0, 4, 0, 9, 3], ['Heath'], ['Seeds', 'Beetles'], ['Mediterranean'],
      'Circles over clearings with a sweet falling song, sometimes at night.']]],
  ['Leaf warblers', [
    ['Chiffchaff', 18, 8, [0, 0, 2, 0, 5, 4], ['Broadleaf forest'], ['Small insects'], ['Mediterranean'],
      'Sings its own name, as one of the first voices of spring.'],
    ['Willow Warbler', 19, 9, [0, 0, 2, 0, 7, 9], ['Broadleaf forest', 'Heath'], ['Small insects', 'Spiders'], ['West Africa', 'Southern Africa'],
      'Weighs as much as a coin, and yet crosses the Sahara.']]],
  ['Reed warblers', [
    ['Reed Warbler', 19, 12, [0, 1, 1, 0, 7, 7], ['Reeds'], ['Small insects', 'Spiders'], ['West Africa'],
      'Weaves its nest between reed stems, and often raises a cuckoo in it.'],
    ['Marsh Warbler', 20, 12, [0, 1, 1, 0, 9, 9], ['Marsh', 'Meadow'], ['Small insects', 'Spiders'], ['Southern Africa'],
      'Mimics dozens of European and African birds in its song.']]],
  ['Scrub warblers', [
    ['Blackcap', 22, 19, [1, 0, 1, 0, 9, 4], ['Broadleaf forest', 'Garden'], ['Small insects', 'Berries'], ['Mediterranean'],
      'Has a rich fluting song, and more and more often winters in gardens.'],
    ['Garden Warbler', 22, 19, [1, 0, 1, 0, 8, 8], ['Broadleaf forest', 'Hedges'], ['Small insects', 'Berries'], ['Central Africa'],
      'A plain bird with a long babbling song, which fattens on figs for its journey.'],
    ['Whitethroat', 21, 16, [1, 0, 2, 0, 6, 7], ['Hedges'], ['Small insects', 'Berries'], ['West Africa'],
      'Throws itself up from the brambles with a scratchy song.']]],
  ['Kinglets', [
    ['Goldcrest', 14, 6, [0, 0, 1, 0, 4, 3], ['Conifer forest'], ['Spiders', 'Small insects'], ['Western Europe'],
      'The smallest bird of Europe sings too high for many old ears.']]],
  ['Wrens', [
    ['Wren', 15, 10, [0, 0, 0, 0, 8, 1], ['Garden', 'Broadleaf forest'], ['Spiders', 'Small insects'], ['Western Europe'],
      'Creeps about like a mouse, and sings astonishingly loudly.']]],
  ['Nuthatches', [
    ['Nuthatch', 25, 23, [1, 0, 1, 0, 5, 0], ['Broadleaf forest'], ['Nuts and cones', 'Beetles'], ['Central Europe'],
      'Climbs down trunks head first, and narrows its door with mud.']]],
  ['Dippers', [
    ['Dipper', 28, 62, [2, 7, 1, 1, 6, 0], ['River', 'Mountains'], ['Water insects'], ['Alps', 'Northern Europe'],
      'A songbird that dives into torrents and feeds on the bottom.']]],
  ['Starlings', [
    ['Starling', 39, 78, [2, 0, 4, 0, 7, 3], ['Town', 'Meadow'], ['Worms', 'Berries'], ['Western Europe', 'Mediterranean'],
      'Mimics birds and machines, and swirls in huge flocks at dusk.']]],
  ['Thrushes', [
    ['Blackbird', 36, 100, [2, 0, 1, 0, 9, 1], ['Garden', 'Broadleaf forest'], ['Worms', 'Berries'], ['Western Europe', 'Central Europe'],
      'Sings a mellow song from the roof at dawn and dusk.'],
    ['Song Thrush', 34, 75, [2, 0, 1, 0, 9, 3], ['Garden', 'Broadleaf forest'], ['Snails', 'Worms'], ['Mediterranean', 'Western Europe'],
      'Repeats each phrase of its song, and smashes snails on a stone.'],
    ['Fieldfare', 40, 100, [3, 0, 2, 0, 3, 4], ['Meadow', 'Orchard'], ['Worms', 'Berries'], ['Western Europe'],
      'Colonies drive off crows by bombing them with droppings.'],
    ['Redwing', 34, 63, [2, 0, 2, 0, 6, 4], ['Conifer forest'], ['Berries', 'Worms'], ['Western Europe'],
      'Migrates at night, with a thin call that can be heard over cities.']]],
  ['Chats and flycatchers', [
    ['Robin', 21, 18, [1, 0, 1, 0, 8, 2], ['Garden', 'Broadleaf forest'], ['Worms', 'Small insects'], ['Western Europe', 'Mediterranean'],
      'Follows the spade, and sings even in winter and under street lamps.'],
    ['Nightingale', 24, 22, [1, 0, 1, 0, 9, 7], ['Hedges'], ['Beetles', 'Ants'], ['West Africa'],
      'Sings at night from a thicket, with some two hundred different phrases.'],
    ['Bluethroat', 21, 18, [1, 1, 1, 0, 8, 6], ['Reeds', 'Tundra'], ['Small insects'], ['West Africa', 'South Asia'],
      'Shows a shining blue bib while it mimics its neighbours.'],
    ['Black Redstart', 25, 16, [1, 0, 2, 0, 5, 3], ['Town', 'Mountains'], ['Small insects', 'Spiders'], ['Mediterranean'],
      'A bird of bare rocks that has taken to factories and roofs.'],
    ['Wheatear', 29, 25, [1, 0, 2, 0, 5, 9], ['Moor', 'Tundra'], ['Beetles', 'Caterpillars'], ['West Africa', 'East Africa'],
      'Some cross the ocean from Greenland on their way to Africa.'],
    ['Spotted Flycatcher', 24, 16, [1, 0, 5, 0, 2, 9], ['Garden', 'Orchard'], ['Flying insects'], ['Southern Africa', 'Central Africa'],
      'Darts out after a fly, and returns to the same perch.'],
    ['Red-breasted Flycatcher', 20, 10, [0, 0, 4, 0, 6, 7], ['Broadleaf forest'], ['Flying insects', 'Caterpillars'], ['South Asia'],
      'Breeds in old beech woods, and migrates east instead of south.']]],
  ['Sparrows', [
    ['House Sparrow', 23, 30, [1, 0, 1, 0, 2, 0], ['Town', 'Farmland'], ['Seeds'], ['Western Europe', 'Central Europe'],
      'Has lived beside people since the first farms, and bathes in dust.'],
    ['Snowfinch', 36, 40, [1, 0, 2, 0, 3, 0], ['Mountains'], ['Seeds', 'Small insects'], ['Alps'],
      'Stays above the tree line all winter, often near huts.']]],
  ['Wagtails and pipits', [
    ['White Wagtail', 28, 21, [1, 1, 3, 0, 3, 4], ['River', 'Town'], ['Small insects'], ['Mediterranean'],
      'Runs over yards and roofs, and never stops wagging its tail.'],
    ['Yellow Wagtail', 25, 18, [1, 1, 3, 0, 3, 7], ['Meadow'], ['Small insects'], ['West Africa'],
      'Catches the flies that grazing cattle stir up.'],
    ['Meadow Pipit', 24, 18, [1, 0, 3, 0, 5, 3], ['Moor', 'Meadow'], ['Small insects', 'Spiders'], ['Western Europe', 'Mediterranean'],
      'Sings as it floats down like a parachute.']]],
  ['Finches', [
    ['Chaffinch', 26, 23, [1, 0, 2, 0, 7, 2], ['Broadleaf forest', 'Garden'], ['Seeds', 'Caterpillars'], ['Western Europe'],
      'Ends its rattling song with a flourish that differs from region to region.'],
    ['Goldfinch', 23, 16, [1, 0, 2, 0, 7, 2], ['Orchard', 'Garden'], ['Seeds'], ['Mediterranean', 'Western Europe'],
      'Has a red face, and teases the seeds out of thistles.'],
    ['Bullfinch', 26, 24, [1, 0, 1, 0, 3, 1], ['Hedges', 'Orchard'], ['Buds and needles', 'Seeds'], ['Central Europe'],
      'Quiet pairs strip the buds from fruit trees.'],
    ['Crossbill', 29, 42, [1, 0, 2, 0, 4, 2], ['Conifer forest'], ['Nuts and cones'], ['Northern Europe'],
      'Opens cones with its crossed bill, and may nest while snow lies.'],
    ['Hawfinch', 31, 55, [2, 0, 2, 0, 2, 1], ['Broadleaf forest'], ['Seeds', 'Nuts and cones'], ['Central Europe'],
      'Cracks cherry stones with its massive bill.']]],
  ['Buntings', [
    ['Yellowhammer', 26, 29, [1, 0, 2, 0, 6, 1], ['Hedges', 'Farmland'], ['Seeds'], ['Central Europe'],
      'Sings from the top of a hedge through the heat of late summer.'],
    ['Reed Bunting', 24, 20, [1, 1, 2, 0, 4, 3], ['Reeds'], ['Seeds', 'Small insects'], ['Western Europe'],
      'The male has a black head, and stammers a short song from a swaying stem.']]]
] AS families,

// A hunter, and some of the birds that it takes.
[
  ['Peregrine', ['Rock Dove', 'Wood Pigeon', 'Starling', 'Teal', 'Dunlin', 'Lapwing', 'Golden Plover', 'Black-headed Gull']],
  ['Hobby', ['Common Swift', 'Barn Swallow', 'House Martin', 'Sand Martin', 'Skylark']],
  ['Merlin', ['Meadow Pipit', 'Skylark', 'Wheatear', 'Dunlin']],
  ['Gyrfalcon', ['Ptarmigan', 'Golden Plover', 'Puffin']],
  ['Golden Eagle', ['Ptarmigan', 'Capercaillie', 'Raven']],
  ['White-tailed Eagle', ['Coot', 'Eider', 'Greylag Goose', 'Cormorant', 'Fulmar']],
  ['Sparrowhawk', ['Great Tit', 'Blue Tit', 'House Sparrow', 'Chaffinch', 'Blackbird', 'Robin', 'Starling']],
  ['Goshawk', ['Wood Pigeon', 'Jay', 'Magpie', 'Carrion Crow', 'Grey Partridge', 'Sparrowhawk', 'Kestrel', 'Long-eared Owl']],
  ['Marsh Harrier', ['Coot', 'Water Rail', 'Reed Bunting']],
  ['Eagle Owl', ['Buzzard', 'Goshawk', 'Peregrine', 'Tawny Owl', 'Barn Owl', 'Carrion Crow', 'Mallard']],
  ['Tawny Owl', ['House Sparrow', 'Blackbird', 'Little Owl']],
  ['Great Skua', ['Puffin', 'Kittiwake']],
  ['Great Grey Shrike', ['Goldcrest', 'Meadow Pipit']]
] AS hunters

FOREACH (group IN families |
  MERGE (family:Family {name: group[0], sample: 'martlet'})
  FOREACH (row IN group[1] |
    MERGE (bird:Bird {name: row[0], sample: 'martlet'})
      ON CREATE SET bird.wingspan = row[1], bird.weight = row[2], bird.traits = row[3], bird.description = row[7]
    MERGE (bird)-[:IN_FAMILY]->(family)
    FOREACH (name IN row[4] | MERGE (habitat:Habitat {name: name, sample: 'martlet'}) MERGE (bird)-[:LIVES_IN]->(habitat))
    FOREACH (name IN row[5] | MERGE (food:Food {name: name, sample: 'martlet'}) MERGE (bird)-[:EATS]->(food))
    FOREACH (name IN row[6] | MERGE (region:Region {name: name, sample: 'martlet'}) MERGE (bird)-[:WINTERS_IN]->(region))))

FOREACH (row IN hunters |
  MERGE (hunter:Bird {name: row[0], sample: 'martlet'})
  FOREACH (name IN row[1] | MERGE (prey:Bird {name: name, sample: 'martlet'}) MERGE (hunter)-[:HUNTS]->(prey)))

WITH 'martlet' AS mark
MATCH (n:Bird|Family|Habitat|Food|Region {sample: mark})
RETURN count(n) AS nodes, sum(COUNT { (n)-->({sample: mark}) }) AS relationships
